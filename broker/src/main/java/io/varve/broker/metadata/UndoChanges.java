// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.PutBackRow;
import io.varve.manifest.metadata.RetentionGuard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// The controller's changes for the undos that leave a topic in its place (decision 0081).
/// Thread-safe; nothing blocks.
public record UndoChanges(Controller controller) {

    /// Of all topics together: every broker has them in memory, and every checkpoint of the
    /// metadata.
    static final int ROWS_MAX = 50_000;

    /// One batch of the metadata, as it goes between brokers.
    ///
    /// @param putBack ids of the topics that get records back
    /// @param guards by topic id, as [RetentionGuard#toLine]
    /// @param hidden, shown rows of [HiddenStretch] that come and that go
    public record Change(
            List<String> putBack,
            Map<String, String> guards,
            Map<String, String> hidden,
            Map<String, String> shown) {}

    /// Safe to ask again.
    public CompletableFuture<ApiError> apply(Change change) {
        return controller.change(image -> plan(image, change), Function.identity());
    }

    private static Plan<ApiError> plan(MetadataImage image, Change change) {
        ApiError older = Capabilities.RECORD_UNDO.checkCluster(image);
        if (older.isFailure()) {
            return new Plan<>(List.of(), older);
        }
        Map<String, String> known = HiddenStretch.rowsIn(image.configs());
        Map<String, String> added = new HashMap<>(change.hidden());
        added.keySet().removeAll(known.keySet());
        if (!added.isEmpty() && known.size() + added.size() - change.shown().size() > ROWS_MAX) {
            return refused(
                    "too many stretches are left out: rowsMax="
                            + ROWS_MAX
                            + ", one for each stretch and partition");
        }
        List<HiddenStretch> hidden = HiddenStretch.fromRows(added);
        List<Uuid> putBack = change.putBack().stream().map(Uuid::fromString).toList();
        Optional<Uuid> gone =
                Stream.concat(putBack.stream(), hidden.stream().map(HiddenStretch::topicId))
                        .filter(id -> image.topics().getTopic(id) == null)
                        .findAny();
        if (gone.isPresent()) {
            return refused("a topic was deleted meanwhile: id=" + gone.get());
        }
        List<ApiMessageAndVersion> records = new ArrayList<>(HiddenStretch.records(hidden));
        records.addAll(HiddenStretch.forgotten(HiddenStretch.fromRows(change.shown())));
        putBack.stream()
                .filter(id -> !PutBackRow.isIn(image.configs(), id))
                .map(PutBackRow::record)
                .forEach(records::add);
        change.guards()
                .forEach((id, line) ->
                        records.add(RetentionGuard.fromLine(line).record(Uuid.fromString(id))));
        return new Plan<>(records, ApiError.NONE);
    }

    private static Plan<ApiError> refused(String why) {
        return new Plan<>(List.of(), new ApiError(Errors.INVALID_REQUEST, why));
    }
}
