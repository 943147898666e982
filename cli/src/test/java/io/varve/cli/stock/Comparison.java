// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Holds the topics of a copy against those of its source, while neither is written to. Immutable.
record Comparison(Logs source, Logs copy) {
    /// Every batch that the source has is equal in every byte, and `read_committed` gives the same.
    ///
    /// @return the batches
    List<Logs.Batch> sameBytes(List<String> topics) throws Exception {
        assertThat(copy.ends(topics)).isEqualTo(source.ends(topics));
        var theirs = source.records(topics, IsolationLevel.READ_COMMITTED);
        var ours = copy.records(topics, IsolationLevel.READ_COMMITTED);
        List<Logs.Batch> all = new ArrayList<>();
        source.offsets(theirs.keySet(), OffsetSpec.earliest())
                .forEach((partition, start) -> {
                    List<Logs.Batch> batches = source.batches(partition, start);
                    assertSame("batches of " + partition, copy.batches(partition, start), batches);
                    assertSame(
                            "committed records of " + partition,
                            of(ours, partition).stream()
                                    .filter(entry -> entry.offset() >= start)
                                    .toList(),
                            of(theirs, partition));
                    all.addAll(batches);
                });
        return all;
    }

    /// Each side compacts at its own time. A record that both have is equal, and so is the last
    /// record of each key.
    ///
    /// @return how many records of the copy the source has removed
    long sameAfterCompaction(List<String> topics) throws Exception {
        assertThat(copy.ends(topics)).isEqualTo(source.ends(topics));
        var theirs = source.records(topics, IsolationLevel.READ_COMMITTED);
        var ours = copy.records(topics, IsolationLevel.READ_COMMITTED);
        long removed = 0;
        for (TopicPartition partition : theirs.keySet()) {
            assertThat(lastBy(Logs.Entry::key, of(ours, partition)))
                    .as("last records of %s", partition)
                    .isNotEmpty()
                    .isEqualTo(lastBy(Logs.Entry::key, of(theirs, partition)));
            Map<Object, Logs.Entry> byOffset = lastBy(Logs.Entry::offset, of(theirs, partition));
            for (Logs.Entry entry : of(ours, partition)) {
                if (byOffset.containsKey(entry.offset())) {
                    assertThat(entry)
                            .as("record of %s", partition)
                            .isEqualTo(byOffset.get(entry.offset()));
                } else {
                    removed++;
                }
            }
        }
        return removed;
    }

    private static Map<Object, Logs.Entry> lastBy(
            Function<Logs.Entry, @Nullable Object> name, List<Logs.Entry> entries) {
        Map<Object, Logs.Entry> last = new HashMap<>();
        entries.forEach(entry -> last.put(name.apply(entry), entry));
        return last;
    }

    static List<Logs.Entry> of(
            Map<TopicPartition, List<Logs.Entry>> records, TopicPartition partition) {
        return Objects.requireNonNull(records.get(partition), partition::toString);
    }

    /// Names only the first difference.
    private static void assertSame(String what, List<?> ours, List<?> theirs) {
        for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
            assertThat((Object) ours.get(i)).as("%s, number %s", what, i).isEqualTo(theirs.get(i));
        }
        assertThat(ours.size()).as(what).isEqualTo(theirs.size());
    }
}
