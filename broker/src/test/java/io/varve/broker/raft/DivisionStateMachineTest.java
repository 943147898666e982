// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/// Which of Ratis's calls stop the process.
class DivisionStateMachineTest {
    private final List<String> fatals = new ArrayList<>();
    private final KeptFrames log = new KeptFrames();
    private final DivisionStateMachine machine =
            new DivisionStateMachine(log, (fact, cause) -> fatals.add(fact));

    @Test
    void aGroupThatClosesByItselfCanBeOpenedAgainUnlessItsLogFailed() {
        machine.close();
        assertThat(machine.ended()).isTrue();
        assertThat(fatals).isEmpty();

        DivisionStateMachine closed =
                new DivisionStateMachine(log, (fact, cause) -> fatals.add(fact));
        closed.closing();
        closed.close();
        assertThat(closed.ended()).isFalse();

        DivisionStateMachine failed =
                new DivisionStateMachine(log, (fact, cause) -> fatals.add(fact));
        failed.fail("flush failed", new IOException("no space left"));
        failed.close();
        assertThat(failed.ended()).isFalse();
    }

    @Test
    void theFloorIsShownAsSnapshotAndNoneBeforeThereIsOne() {
        assertThat(machine.getLatestSnapshot()).isNull();

        log.floor = Optional.of(new LogPosition(2, 40));
        assertThat(machine.getLatestSnapshot().getTermIndex()).isEqualTo(TermIndex.valueOf(2, 40));
    }

    @Test
    void aLeaderWhoseLogReachesFarEnoughBackSendsThat() {
        machine.applied(1, 9);

        assertThat(machine.notifyInstallSnapshotFromLeader(null, TermIndex.valueOf(1, 10)))
                .isCompletedWithValue(null);
        assertThat(machine.notifyInstallSnapshotFromLeader(null, TermIndex.valueOf(1, 11)))
                .as("pending until there is a checkpoint")
                .isNotDone();
    }
}
