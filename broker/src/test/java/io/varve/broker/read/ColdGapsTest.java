// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.write.TestBatches;
import io.varve.manifest.batch.Batches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ColdGapsTest {
    @Test
    void gapsAreLeftOutWhereverThePartsEnd() {
        ByteBuffer records = TestBatches.plain(2);
        ByteBuffer empty = Batches.empty(9, 11, 0);
        ByteBuffer all =
                Batches.joined(
                        List.of(
                                Batches.gap(0, 5, 0),
                                records,
                                Batches.gap(7, 9, 0),
                                empty,
                                Batches.gap(11, 20, 0)));

        for (int size = 1; size <= all.limit(); size++) {
            List<ByteBuffer> parts = new ArrayList<>();
            for (int at = 0; at < all.limit(); at += size) {
                parts.add(all.duplicate().position(at).limit(Math.min(all.limit(), at + size)));
            }
            ColdGaps gaps = ColdGaps.in(parts);

            assertThat(gaps.recordsEnd()).isEqualTo(11);
            assertThat(
                            Batches.joined(
                                    parts.stream()
                                            .map(part ->
                                                    gaps.strip(
                                                            part,
                                                            part.position(),
                                                            part.remaining()))
                                            .toList()))
                    .isEqualTo(Batches.joined(List.of(records, empty)));
        }
    }
}
