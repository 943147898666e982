// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.manifest.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.image.TopicImage;

/// Holds groups' offsets against their partitions. Owner: one sample, or one request.
final class LagMeasurement {
    /// In one question to the leaders; this bounds the memory of a sample.
    private static final int POSITIONS_MAX = 20_000;

    private final PositionCalls calls;
    private final boolean patient;
    private final Set<Integer> silent = new HashSet<>();
    private final List<Position> positions = new ArrayList<>();
    private final List<Consumer<Standing>> waiting = new ArrayList<>();
    private int count;

    /// @param patient whether to wait for times that only the bucket has
    LagMeasurement(PositionCalls calls, boolean patient) {
        this.calls = calls;
        this.patient = patient;
    }

    /// Offsets in partitions that no longer exist are left out.
    ///
    /// @param result gets each partition, at the latest in [#finish]
    void add(ReadGroup.Offsets offsets, Consumer<PartitionLag> result) {
        TopicImage topic = calls.metadata().topic(offsets.topic()).orElse(null);
        for (int i = 0; topic != null && i < offsets.partitions().length; i++) {
            int index = i;
            if (topic.partitions().containsKey(offsets.partitions()[i])) {
                positions.add(
                        new Position(
                                new PartitionId(topic.id(), offsets.partitions()[i]),
                                offsets.offsets()[i]));
                waiting.add(standing -> result.accept(lag(offsets, index, standing)));
            }
            if (positions.size() == POSITIONS_MAX) {
                finish();
            }
        }
    }

    /// Blocks.
    ///
    /// @return how many partitions were measured so far
    int finish() {
        List<Standing> found = calls.ask(positions, patient, silent);
        for (int i = 0; i < found.size(); i++) {
            waiting.get(i).accept(found.get(i));
        }
        count += positions.size();
        positions.clear();
        waiting.clear();
        return count;
    }

    private static PartitionLag lag(ReadGroup.Offsets offsets, int index, Standing standing) {
        long offset = offsets.offsets()[index];
        long[] backlogs = offsets.backlogs();
        boolean read = backlogs == null || backlogs[index] >= 0;
        long done =
                backlogs == null || !standing.answered()
                        ? 0
                        : standing.endOffset() - offset - backlogs[index];
        return new PartitionLag(
                offsets.topic(),
                offsets.partitions()[index],
                read ? offset : null,
                standing.answered() ? standing.startOffset() : null,
                standing.answered() ? standing.endOffset() : null,
                read ? standing.lagAt(offset, done) : Lag.UNKNOWN);
    }
}
