// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// An entry of the menu.
public enum Section {
    HOME("Home", "/"),
    TOPICS("Topics", "/topics"),
    RECORDS("Records", "/records"),
    GROUPS("Groups", "/groups"),
    BROKERS("Brokers", "/brokers"),
    LINKS("Links", "/links"),
    ACCESS("Access", "/access"),
    BUCKET("Bucket", "/bucket"),
    RECOVERY("Recovery", "/recovery");

    private final String title;
    private final String path;

    Section(String title, String path) {
        this.title = title;
        this.path = path;
    }

    public String title() {
        return title;
    }

    public String path() {
        return path;
    }

    /// Its symbol in `icons.svg`.
    public String icon() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether it works without a broker.
    boolean needsOnlyTheBucket() {
        return this == BUCKET || this == RECOVERY;
    }

    /// The section that a path lies in.
    static Optional<Section> of(String target) {
        String first = "/" + target.substring(1).split("[/?]", 2)[0];
        return Arrays.stream(values()).filter(section -> section.path.equals(first)).findFirst();
    }
}
