// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the controller found when it last looked at the source of a link.
///
/// @param groups whose offsets follow; null when unknown
public record LinkFindings(
        List<LinkStatus.Problem> problems,
        List<String> notes,
        List<String> waitingFor,
        @Nullable Integer groups) {
    static final LinkFindings NONE = new LinkFindings(List.of(), List.of(), List.of(), null);

    /// Of each list, so that a source with very many topics or groups fills no memory.
    static final int LINES_MAX = 1_000;

    /// Collects the findings of one look. Owner: the link's job.
    static final class Builder {
        final List<LinkStatus.Problem> problems = new ArrayList<>();
        final List<String> notes = new ArrayList<>();
        final List<String> waitingFor = new ArrayList<>();
        @Nullable Integer groups;

        void problem(String kind, @Nullable String topic, String message) {
            problems.add(new LinkStatus.Problem(kind, topic, message));
        }

        LinkFindings build() {
            return new LinkFindings(first(problems), first(notes), first(waitingFor), groups);
        }

        private static <T> List<T> first(List<T> all) {
            return all.stream().distinct().limit(LINES_MAX).toList();
        }
    }
}
