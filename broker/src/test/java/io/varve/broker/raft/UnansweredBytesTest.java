// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnansweredBytesTest {
    @Test
    void aFollowerGetsNoMoreUntilItHasWrittenSome() {
        UnansweredBytes unanswered = new UnansweredBytes();
        unanswered.sent(10, UnansweredBytes.BYTES_MAX);
        unanswered.sent(20, UnansweredBytes.BYTES_MAX);

        assertThat(unanswered.isFull(9, true)).isTrue();
        assertThat(unanswered.isFull(10, true)).isFalse();
        unanswered.sent(30, 1);
        assertThat(unanswered.isFull(10, false)).as("messages were given up").isFalse();
    }

    @Test
    void afterATimeOutAFollowerGetsOneEntryAtATimeUntilItWritesAgain() {
        UnansweredBytes unanswered = new UnansweredBytes();
        unanswered.sent(10, 100);
        assertThat(unanswered.isFull(5, true)).isFalse();

        assertThat(unanswered.isFull(5, false)).isFalse();
        assertThat(unanswered.isProbing()).isTrue();
        unanswered.sent(6, 1);
        assertThat(unanswered.isFull(5, true)).isTrue();

        assertThat(unanswered.isFull(6, false)).isFalse();
        assertThat(unanswered.isProbing()).isFalse();
    }
}
