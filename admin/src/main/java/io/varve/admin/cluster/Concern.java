// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import java.util.List;
import java.util.stream.Stream;

/// Something that needs an operator's attention.
///
/// @param problem a short clause in lower case
/// @param details errors and figures, a line each
/// @param nextStep commands stand in backquotes
public record Concern(
        Severity severity, Subject subject, String problem, List<String> details, String nextStep) {
    private static final int DETAILS_MAX = 4;

    /// `critical`: data or service is at risk now.
    public enum Severity {
        critical,
        warning
    }

    /// Where to look.
    public enum Subject {
        brokers,
        bucket,
        recovery,
        topics,
        groups,
        links
    }

    /// Keeps the first few details, and counts the rest.
    public static Concern of(
            Severity severity,
            Subject subject,
            String problem,
            List<String> details,
            String nextStep) {
        List<String> shown =
                details.size() <= DETAILS_MAX
                        ? details
                        : Stream.concat(
                                        details.stream().limit(DETAILS_MAX - 1),
                                        Stream.of(
                                                "and "
                                                        + (details.size() - DETAILS_MAX + 1)
                                                        + " more"))
                                .toList();
        return new Concern(severity, subject, problem, shown, nextStep);
    }
}
