# SPDX-License-Identifier: Apache-2.0
# Read by scripts that need the jars of a client. The reader sets `root`.

# Fetches what a pom names into a folder, once, and again when the pom has changed.
fetch_jars() { # pom folder [Maven option]...
  ! cmp -s "$1" "$2/.complete" || return 0
  # Maven's options name a file by its path from the root.
  (cd "$root" && ./mvnw -q -B -f "$1" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
    -DoutputDirectory="$2" -DincludeScope=runtime "${@:3}")
  cp "$1" "$2/.complete"
}
