// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.feature.link.Continuation.LastBatch;
import io.varve.broker.feature.link.Continuation.Verdict;
import org.junit.jupiter.api.Test;

class ContinuationTest {
    private static final Continuation COPY = new Continuation(100, 5, batch(90, 100, 10, 7, 1));

    private static LastBatch batch(long base, long end, int records, long producer, int crc) {
        return new LastBatch(base, end, records, producer, (short) 0, crc);
    }

    @Test
    void anEpochThatEndsBeforeTheCopyMeansATruncation() {
        assertThat(COPY.byEpoch(6, 5, 99, 0)).isEqualTo(Verdict.DIFFERS);
        assertThat(COPY.byEpoch(6, 5, 100, 0)).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aSourceThatNeverHadTheLastEpochMustShowTheSameBatch() {
        assertThat(COPY.byEpoch(6, 4, 200, 0)).isEqualTo(Verdict.DOUBTFUL);
        assertThat(COPY.byEpoch(0, -1, -1, 0)).isEqualTo(Verdict.DOUBTFUL);
        assertThat(COPY.byBatch(batch(90, 100, 10, 7, 1))).isEqualTo(Verdict.CONTINUES);
    }

    @Test
    void anEpochMayEndWithinAGap() {
        assertThat(new Continuation(100, 5, batch(99, 100, 0, -1, 1)).byEpoch(6, 5, 95, 0))
                .isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void otherRecordsAtTheLastOffsetDifferInTheSameEpochToo() {
        assertThat(COPY.byBatch(batch(90, 100, 10, 7, 2))).isEqualTo(Verdict.DIFFERS);
        assertThat(COPY.byBatch(batch(95, 105, 10, 7, 2))).isEqualTo(Verdict.DIFFERS);
        assertThat(COPY.byBatch(batch(90, 100, 3, 8, 2))).isEqualTo(Verdict.DIFFERS);
    }

    @Test
    void compactionAndRetentionAreNoDifference() {
        assertThat(COPY.byBatch(batch(90, 100, 3, 7, 2))).isEqualTo(Verdict.UNKNOWN);
        assertThat(COPY.byBatch(batch(100, 110, 10, 8, 2))).isEqualTo(Verdict.UNKNOWN);
        assertThat(COPY.canCompare(100)).isFalse();
    }
}
