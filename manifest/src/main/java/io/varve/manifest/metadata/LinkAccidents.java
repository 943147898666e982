// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.PartitionId;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.JsonFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// What has happened at the source of one linked partition, and stays on record
/// (docs/formats/links-v1.md). Immutable.
///
/// @param stop why nothing more is fetched
/// @param gaps the newest [#GAPS_MAX] ranges that expired before they were fetched, oldest first
/// @param missedOffsets of all such ranges
/// @param acceptedAt the end of the copy at which an operator accepted the loss of markers
public record LinkAccidents(
        Optional<Stop> stop, List<Gap> gaps, long missedOffsets, OptionalLong acceptedAt) {

    public static final LinkAccidents NONE =
            new LinkAccidents(Optional.empty(), List.of(), 0, OptionalLong.empty());

    public static final int GAPS_MAX = 16;

    private static final ConfigRows ROWS = new ConfigRows("link-accidents");

    /// @param message what happened, where, and what to do
    /// @param endOffset of the copy
    public record Stop(String kind, String message, long endOffset) {}

    /// The offsets `[baseOffset, endOffset)`.
    public record Gap(long baseOffset, long endOffset, long noticedMs) {

        /// For an operator.
        public String message(String topic, int partition) {
            return "records expired at the source before they were fetched: topic="
                    + topic
                    + ", partition="
                    + partition
                    + ", offsets="
                    + baseOffset
                    + " to "
                    + (endOffset - 1)
                    + "; the link goes on after them. Raise the source's retention, or keep the lag below it";
        }
    }

    public LinkAccidents {
        gaps = List.copyOf(gaps);
    }

    /// The first stop stays.
    public LinkAccidents with(Stop next) {
        return stop.isPresent()
                ? this
                : new LinkAccidents(Optional.of(next), gaps, missedOffsets, acceptedAt);
    }

    /// Offsets that are on record already do not count again.
    public LinkAccidents with(Gap next) {
        List<Gap> all = new ArrayList<>(gaps);
        long base = next.baseOffset();
        if (gaps.stream()
                .anyMatch(gap ->
                        gap.baseOffset() <= next.baseOffset()
                                && next.endOffset() <= gap.endOffset())) {
            return this;
        }
        long missed = missedOffsets + next.endOffset() - base;
        // A restore can set the partition's end back before several gaps.
        long end = next.endOffset();
        while (!all.isEmpty() && all.getLast().endOffset() >= base) {
            Gap last = all.removeLast();
            missed -=
                    Math.max(
                            0, Math.min(end, last.endOffset()) - Math.max(base, last.baseOffset()));
            base = Math.min(base, last.baseOffset());
            end = Math.max(end, last.endOffset());
        }
        all.add(new Gap(base, end, next.noticedMs()));
        return new LinkAccidents(
                stop,
                all.subList(Math.max(0, all.size() - GAPS_MAX), all.size()),
                missed,
                acceptedAt);
    }

    public static LinkAccidents of(ConfigurationsImage configs, PartitionId id) {
        String json = ROWS.in(configs).get(key(id));
        return json == null ? NONE : fromJson(json);
    }

    public ApiMessageAndVersion record(PartitionId id) {
        return ROWS.record(key(id), equals(NONE) ? null : toJson());
    }

    /// The records that let the stopped partitions of a topic be checked again.
    ///
    /// @param acceptLoss transactions whose markers are lost where they stopped are then aborted
    public static List<ApiMessageAndVersion> resumed(
            ConfigurationsImage configs, Uuid topicId, boolean acceptLoss) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (PartitionId id : partitions(configs, topicId)) {
            LinkAccidents before = of(configs, id);
            if (before.stop.isPresent()) {
                records.add(
                        new LinkAccidents(
                                        Optional.empty(),
                                        before.gaps,
                                        before.missedOffsets,
                                        acceptLoss
                                                ? OptionalLong.of(before.stop.get().endOffset())
                                                : before.acceptedAt)
                                .record(id));
            }
        }
        return records;
    }

    /// The records that make the metadata forget the accidents of a topic.
    public static List<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, Uuid topicId) {
        return partitions(configs, topicId).stream().map(NONE::record).toList();
    }

    private static List<PartitionId> partitions(ConfigurationsImage configs, Uuid topicId) {
        String prefix = topicId + "/";
        return ROWS.in(configs).keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .sorted()
                .map(key ->
                        new PartitionId(topicId, Integer.parseInt(key.substring(prefix.length()))))
                .toList();
    }

    private static String key(PartitionId id) {
        return id.topicId() + "/" + id.partition();
    }

    public String toJson() {
        ObjectNode row = JsonDocument.node();
        stop.ifPresent(each ->
                row.putObject("stop")
                        .put("kind", each.kind())
                        .put("message", each.message())
                        .put("endOffset", each.endOffset()));
        acceptedAt.ifPresent(end -> row.putObject("accepted").put("endOffset", end));
        ArrayNode list = row.putArray("gaps");
        for (Gap gap : gaps) {
            list.addObject()
                    .put("baseOffset", gap.baseOffset())
                    .put("endOffset", gap.endOffset())
                    .put("noticedMs", gap.noticedMs());
        }
        return JsonDocument.compact(row.put("missedOffsets", missedOffsets));
    }

    /// @throws io.varve.manifest.CorruptObjectException the text is no such row
    public static LinkAccidents fromJson(String json) {
        JsonFields in = JsonDocument.parse(json, "accidents of a linked partition");
        return in.finish(() ->
                new LinkAccidents(
                        in.optionalInner(
                                "stop",
                                each ->
                                        new Stop(
                                                each.text("kind"),
                                                each.text("message"),
                                                each.i64("endOffset"))),
                        in.list(
                                "gaps",
                                each ->
                                        new Gap(
                                                each.i64("baseOffset"),
                                                each.i64("endOffset"),
                                                each.i64("noticedMs"))),
                        in.i64("missedOffsets"),
                        in.optionalInner("accepted", each -> OptionalLong.of(each.i64("endOffset")))
                                .orElse(OptionalLong.empty())));
    }
}
