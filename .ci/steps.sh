# SPDX-License-Identifier: Apache-2.0
# What .ci/run and .ci/long share. Reading it chooses the JDK and the seed of the run.

step() { printf '\n=== %s (after %d:%02d)\n' "$*" $((SECONDS / 60)) $((SECONDS % 60)); }
fail() { printf 'FAILED: %s\n' "$*" >&2; exit 1; }

# Maven itself runs on it too: the format check needs 21 or newer.
JAVA_HOME=$(bin/jdk25 "$0") || exit 1
export JAVA_HOME AWS_EC2_METADATA_DISABLED=true
"$JAVA_HOME/bin/java" -version

# The same sources get the same seed.
seed=${CI_SEED:-$(($(git ls-files -s -- '*/src/*' | cksum | cut -d ' ' -f 1) % (1 << 30) + 1))}
[[ $seed =~ ^[1-9][0-9]{0,17}$ ]] || fail "CI_SEED is not a number above 0: $seed"
echo "Seed: $seed"

# kcat: a client that is not Java. strace: shows what reaches the disk. curl: asks test servers whether they are ready.
# npm: installs KafkaJS, Azurite and TypeScript. chromium: uses the console. prometheus, helm, ip: try what deploy/ has.
install_tools() {
  local tool missing=() tools=(kcat strace curl npm chromium) helm_installed
  mkdir -p "$own_tools/bin"
  command -v helm >/dev/null || install_helm &
  helm_installed=$!
  for tool in "${tools[@]}"; do
    command -v "$tool" >/dev/null || missing+=("$tool")
  done
  command -v chromedriver >/dev/null || missing+=(chromium-driver)
  command -v ip >/dev/null || missing+=(iproute2)
  command -v pgrep >/dev/null || missing+=(procps)
  python3 -c 'import ensurepip' 2>/dev/null || missing+=(python3-venv)
  if ((${#missing[@]})); then
    [[ $(id -u) == 0 ]] || fail "not installed: ${missing[*]} (run as root to have them installed)"
    apt-get update || fail "apt-get update, needed to install ${missing[*]}"
    apt-get install -y --no-install-recommends "${missing[@]}" || fail "apt-get install ${missing[*]}"
  fi
  { command -v prometheus && command -v promtool; } >/dev/null || unpack_prometheus || fail "apt-get download prometheus"
  [[ -x $own_tools/bin/mypy ]] || install_by_pip mypy mypy==1.18.2
  wait "$helm_installed" || fail "helm could not be installed"
  kcat -V
  strace -V | head -n 1
  chromedriver --version
  promtool --version 2>&1 | sed -n 1p
  helm version --short
  # Without these, tests that miss a tool are skipped.
  export BROWSER_REQUIRED=1 DEPLOY_TOOLS_REQUIRED=1
}

own_tools=${TEST_SERVERS:-$HOME/.cache/varve}/tools
PATH=$PATH:$own_tools/bin

install_by_pip() { # command requirement
  python3 -m venv "$own_tools/$1" && "$own_tools/$1/bin/pip" install -q "$2" || fail "pip install $2"
  ln -sf "../$1/bin/$1" "$own_tools/bin/"
}

install_servers() {
  for name in minio azurite; do
    bin/test-servers "$name" install || fail "the test server $name could not be installed"
  done
}

# .ci/features, with what its tests need.
features() { # argument...
  command -v aws >/dev/null || install_by_pip aws 'awscli==1.42.*'
  CI_SEED=$seed TEST_SERVERS_REQUIRED="minio azurite" within 14400 .ci/features "$@"
}

# Debian's package is only unpacked: installing it would start a service.
unpack_prometheus() (
  cd "$own_tools" || exit
  rm -f prometheus_*.deb
  { apt-get download prometheus || { apt-get update && apt-get download prometheus; }; } &&
    dpkg-deb -x prometheus_*.deb prometheus &&
    ln -sf ../prometheus/usr/bin/{prometheus,promtool} bin/
)

# Debian has none. Go takes some minutes to build it.
install_helm() {
  local version=4.2.0
  if command -v micromamba >/dev/null &&
    micromamba create -q -y -p "$own_tools/helm" -c conda-forge "kubernetes-helm=$version"; then
    ln -sf ../helm/bin/helm "$own_tools/bin/"
  else
    GOBIN=$own_tools/bin go install "helm.sh/helm/v4/cmd/helm@v$version"
  fi
}

# Runs a command. If it takes longer, prints what the threads of its Java processes do, and ends them.
within() { # seconds command...
  "${@:2}" &
  local command=$! end=$((SECONDS + $1)) pid
  while kill -0 "$command" 2>/dev/null; do
    if ((SECONDS > end)); then
      for pid in $(descendants "$command"); do
        [[ $(cat "/proc/$pid/comm") != java ]] || timeout 30 "$JAVA_HOME/bin/jcmd" "$pid" Thread.print || :
        kill -9 "$pid" || :
      done
      kill "$command" 2>/dev/null || :
      fail "not done after $1 s: $2"
    fi
    sleep 1
  done
  wait "$command"
}
descendants() { for child in $(pgrep -P "$1"); do descendants "$child" && echo "$child"; done; }

# ./mvnw verify, with the linter, benchmarks and packages. Process tests wait three times as long as on a quiet machine. The
# class paths are for bin/fault-test and bin/fuzz.
#
# No failure is tried again, with one exception: .ci/timed-out names process tests whose process was late. Those run once
# more, with the same seed, and the build goes on from there.
verify() { # seconds option...
  local maven=(./mvnw -B --fail-at-end '-Pbench,dist,lint' verify dependency:build-classpath -Dmdep.includeScope=test
    -Dmdep.outputFile=target/test.classpath "-Dsim.first=$seed" -Dfaults.patience=3 "${@:2}") late
  rm -rf ./*/target/*-reports
  mkdir -p target
  if within "$1" "${maven[@]}" 2>&1 | tee target/verify.log; then
    return
  fi
  late=$(.ci/timed-out target/verify.log cli/target/failsafe-reports) || fail "./mvnw verify, with CI_SEED=$seed"
  step "A process was late; once more: $late"
  within "$1" "${maven[@]}" -Dtest=NONE -Dsurefire.failIfNoSpecifiedTests=false "-Dit.test=$late" \
    -Dfailsafe.failIfNoSpecifiedTests=false || fail "./mvnw verify, with CI_SEED=$seed"
  second_tries=$late
}
second_tries=none

# The secure demo from the tarball, with its bucket on a test server. The container image, and the Debian package in a
# Debian of its own, only where mmdebstrap and buildah are installed.
test_packages() { # server
  local exports status=0
  exports=$(bin/test-servers "$1" start) || return
  (eval "$exports" && packaging/test) || status=$?
  bin/test-servers "$1" stop
  return "$status"
}
