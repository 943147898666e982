// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.state;

import java.util.ArrayList;
import java.util.List;

/// The first offset that was written in a leader epoch.
public record EpochStart(int epoch, long startOffset) {
    public EpochStart {
        if (epoch < 0 || startOffset < 0) {
            throw new IllegalArgumentException(
                    "bad epoch start: epoch=" + epoch + ", startOffset=" + startOffset);
        }
    }

    /// The epochs of a log whose records below `border` have the `earlier` ones.
    public static List<EpochStart> joined(
            List<EpochStart> earlier, long border, List<EpochStart> later) {
        List<EpochStart> all =
                new ArrayList<>(
                        earlier.stream().filter(start -> start.startOffset() < border).toList());
        int last = all.isEmpty() ? -1 : all.getLast().epoch();
        later.stream().filter(start -> start.epoch() > last).forEach(all::add);
        return List.copyOf(all);
    }
}
