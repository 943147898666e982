// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.memory.MemoryBudget.Part;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {128, 256, 469, 2_048, 32_768})
    void thePartsLeaveAQuarterOfTheHeap(long heapMib) {
        MemoryBudget budget = new MemoryBudget(heapMib * MIB, OptionalLong.empty());

        budget.watch(new Part("of_features", 2, 2 * MIB, 48 * MIB), () -> 0);
        long inHeap =
                budget.parts().stream()
                        .filter(part -> !Set.of(Part.REQUESTS, Part.READ_AHEAD).contains(part))
                        .mapToLong(budget::limit)
                        .sum();

        assertThat(inHeap).isLessThan(heapMib * MIB * 3 / 4);
        assertThat(budget.limit(Part.READ_AHEAD)).isLessThan(budget.limit(Part.CHUNKS));
    }

    @Test
    void theSettingForRequestsWins() {
        assertThat(new MemoryBudget(512 * MIB, OptionalLong.of(7)).limit(Part.REQUESTS))
                .isEqualTo(7);
    }

    @Test
    void aLargeArrayCostsWholeRegions() {
        assertThat(HeapCost.regionBytes(469 * MIB)).isEqualTo(MIB);
        assertThat(HeapCost.regionBytes(6_000 * MIB)).isEqualTo(4 * MIB);
        assertThat(HeapCost.ofArray(100_000, MIB)).isEqualTo(100_000);
        assertThat(HeapCost.ofArray(MIB, MIB)).isEqualTo(2 * MIB);
        assertThat(HeapCost.ofArray(MIB, 4 * MIB)).isEqualTo(MIB);
    }
}
