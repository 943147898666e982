// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.feature.lag.SampledGroup.InTopic;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.junit.jupiter.api.Test;

final class LagHistoryTest {
    private final LagHistory history = new LagHistory();

    @Test
    void oldSamplesAreThinnedAndThenDropped() {
        for (int i = 0; i < 3_000; i++) {
            history.add(i, List.of(group("g", in("t", i))));
        }

        List<Long> records = history.of("g", _ -> true).stream().map(LagPoint::records).toList();

        assertThat(records).hasSize(130).isSorted().startsWith(840L, 870L).endsWith(2_998L, 2_999L);
    }

    @Test
    void onlyVisibleTopicsCountAndUnknownIsNotZero() {
        history.add(1, List.of(group("g", in("a", 0), in("b", 5))));
        history.add(2, List.of(group("g", in("a", 2), new InTopic("b", Lag.UNKNOWN))));

        assertThat(history.of("g", _ -> true))
                .extracting(LagPoint::records)
                .containsExactly(5L, null);
        assertThat(history.of("g", "a"::equals))
                .extracting(LagPoint::records)
                .containsExactly(0L, 2L);
    }

    @Test
    void aSeriesWithoutRoomIsUnknownUntilAGroupIsDeleted() {
        List<SampledGroup> groups =
                IntStream.rangeClosed(0, LagHistory.SERIES_MAX)
                        .mapToObj(i -> group("g" + i, in("t", 1)))
                        .toList();
        for (int i = 0; i < 3; i++) {
            history.add(i, groups.subList(i == 0 ? 0 : 1, groups.size()));
        }

        assertThat(history.of("g0", _ -> true)).isEmpty();
        assertThat(history.of(groups.getLast().name(), _ -> true))
                .extracting(LagPoint::records)
                .containsExactly(null, null, 1L);
    }

    private static InTopic in(String topic, long records) {
        return new InTopic(topic, new Lag(1, records, records, null, true, 0));
    }

    private static SampledGroup group(String name, InTopic... topics) {
        return new SampledGroup(new ListedGroup().setGroupId(name), 0, 0, List.of(topics));
    }
}
