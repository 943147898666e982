// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import java.util.List;

/// What a bug report needs of one broker, as lines of text without secrets.
///
/// @param runtime versions, processors and memory options
/// @param topics the first thousand, with their own settings
public record DebugReport(
        int nodeId,
        List<String> runtime,
        List<String> settings,
        List<String> topics,
        List<String> metrics,
        List<String> threads,
        List<String> log) {
    public static final String PATH = "/api/v1/broker/debug";
}
