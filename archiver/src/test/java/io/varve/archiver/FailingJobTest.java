// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.objectstore.ObjectStoreException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: a job in lasting trouble is shown, and one in passing trouble is not.
class FailingJobTest {
    private static final StepResult AWAY =
            new StepResult.Failed("put", new ObjectStoreException.Transient("503", null));
    private static final StepResult DAMAGED =
            new StepResult.Failed("partition=a", new CorruptObjectException("crc"));
    private static final StepResult WELL = new StepResult.Finished();

    private final ManualClock clock = new ManualClock();
    private final StepRecord record = new StepRecord("job", clock);

    @TempDir Path temporary;

    private boolean keepsFailingAfter(int rounds, long everyMs, StepResult... results) {
        for (int i = 0; i < rounds; i++) {
            clock.advanceMs(everyMs);
            List.of(results).forEach(record::took);
        }
        return record.status().keepsFailing();
    }

    @Test
    void aMinuteOfFailuresIsShownUntilTheNextSuccess() {
        assertThat(keepsFailingAfter(6, 10_000, DAMAGED)).isFalse();
        assertThat(keepsFailingAfter(1, 10_000, DAMAGED)).isTrue();
        assertThat(keepsFailingAfter(1, 1, WELL)).isFalse();
    }

    @Test
    void aFailureInEveryRoundIsShownUntilItStaysAway() {
        assertThat(keepsFailingAfter(3, 300_000, DAMAGED, WELL)).isTrue();
        assertThat(record.status().lastError()).isEqualTo("partition=a: crc");
        assertThat(keepsFailingAfter(4, 300_000, WELL)).isFalse();
    }

    @Test
    void aStoreThatIsBusyNowAndThenIsNoTrouble() {
        assertThat(keepsFailingAfter(20, 60_000, AWAY, WELL)).isFalse();
    }

    @Test
    void aPartitionThatGetsNoSegmentIsShownWhileOthersGetTheirs() {
        ShardWorld world = new ShardWorld(temporary);
        PartitionId damaged = world.tier.open("damaged", 0);
        PartitionId sound = world.tier.open("sound", 0);
        world.tier.append(damaged, 4, 100);
        world.journal();
        world.tier.batches.get(damaged).firstEntry().getValue().bytes().put(80, (byte) 77);

        for (int minute = 0; minute < 5; minute++) {
            world.tier.append(sound, 1, 100);
            world.segment(damaged, sound);
            world.passMs(60_000);
        }

        assertThat(world.tier.ledgers.get(sound).archivedEnd()).isEqualTo(5);
        assertThat(world.jobs.failing())
                .singleElement()
                .satisfies(job -> {
                    assertThat(job.name()).isEqualTo("segmenter");
                    assertThat(job.lastError()).contains(damaged.toString());
                });
    }

    @Test
    void aStoppedJobIsShownUnlessTheLeadershipIsOver() {
        ShardWorld world = new ShardWorld(temporary);

        world.jobs.jobs().getFirst().record().took(new StepResult.Stopped("bug"));

        assertThat(world.jobs.failing()).extracting(JobStatus::stopped).containsExactly("bug");
        world.leader.leads = false;
        assertThat(world.jobs.failing()).isEmpty();
    }
}
