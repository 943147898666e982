// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

/// Which offsets here count as a group's own commit, after which the group follows no more.
class FollowedGroupsTest {
    private static final List<OffsetAndMetadata> WRITTEN = List.of(new OffsetAndMetadata(10));
    private static final OffsetAndMetadata WANTED = new OffsetAndMetadata(30);

    private static boolean isOwn(long here, boolean joined) {
        return FollowedGroups.isOwnCommit(new OffsetAndMetadata(here), WRITTEN, WANTED, joined);
    }

    @Test
    void aLateCommitOfAnEarlierControllerDoesNotEndFollowing() {
        assertThat(isOwn(20, false)).isFalse();
    }

    @Test
    void aMemberEndsFollowingByItsFirstCommit() {
        assertThat(isOwn(10, true)).isFalse();
        assertThat(isOwn(20, true)).isTrue();
    }

    @Test
    void aSeekOrAConsumerWithoutMembershipEndsFollowing() {
        assertThat(isOwn(9, false)).isTrue();
        assertThat(isOwn(31, false)).isTrue();
    }
}
