// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.figures;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.varve.broker.api.TopicTraffic;
import io.varve.broker.api.TrafficMeter.Flow;
import io.varve.broker.feature.figures.TopicFiguresView.LedFigures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Traffic and size by topic. The first topics by name have series of their own, the same ones on
/// every broker; the rest are added up under [#OTHERS]. Thread-safe.
public final class TopicMetrics implements MultiCollector {
    /// No topic can have this name.
    static final String OTHERS = "(others)";

    private final Supplier<MetadataImage> image;
    private final TopicTraffic traffic;
    private final TierSizes sizes;
    private final int topicsMax;
    private final ReentrantLock lock = new ReentrantLock();

    /// Each topic's totals at the last scrape: the counters of [#OTHERS] grow by the differences,
    /// so that they do not fall when one of its topics leaves.
    @GuardedBy("lock")
    private Map<Uuid, Flow> counted = Map.of();

    @GuardedBy("lock")
    private Flow others = Flow.NONE;

    private record Row(String topic, Flow totals, LedFigures led) {}

    public TopicMetrics(
            Supplier<MetadataImage> image, TopicTraffic traffic, TierSizes sizes, int topicsMax) {
        this.image = image;
        this.traffic = traffic;
        this.sizes = sizes;
        this.topicsMax = topicsMax;
    }

    @Override
    public MetricSnapshots collect() {
        List<Row> rows;
        lock.lock();
        try {
            rows = rows();
        } finally {
            lock.unlock();
        }
        GaugeSnapshot.Builder size =
                GaugeSnapshot.builder()
                        .name("varve_topic_size_bytes")
                        .help("bytes of the partitions led here, in each tier");
        for (Row row : rows) {
            size.dataPoint(size(row, "local", row.led().diskBytes()));
            Long inBucket = row.led().bucketBytes();
            if (inBucket != null) {
                size.dataPoint(size(row, "bucket", inBucket));
            }
        }
        return MetricSnapshots.of(
                counter(
                        "varve_topic_records_in",
                        "records that producers wrote",
                        rows,
                        Flow::recordsIn),
                counter(
                        "varve_topic_bytes_in",
                        "bytes of the batches that producers wrote",
                        rows,
                        Flow::bytesIn),
                counter(
                        "varve_topic_bytes_out",
                        "bytes of the batches that consumers were sent",
                        rows,
                        Flow::bytesOut),
                size.build());
    }

    @GuardedBy("lock")
    private List<Row> rows() {
        Map<Uuid, LedFigures> led = sizes.byTopic(_ -> true);
        Map<Uuid, Flow> now = new HashMap<>();
        List<Row> rows = new ArrayList<>();
        LedFigures rest = LedFigures.NONE;
        int seen = 0;
        for (TopicImage topic : new TreeMap<>(image.get().topics().topicsByName()).values()) {
            Flow totals = traffic.of(topic.id()).totals();
            LedFigures here = led.getOrDefault(topic.id(), LedFigures.NONE);
            if (traffic.knows(topic.id())) {
                now.put(topic.id(), totals);
            }
            if (++seen > topicsMax) {
                rest = rest.plus(here);
                if (now.containsKey(topic.id())) {
                    others =
                            others.plus(totals)
                                    .plus(counted.getOrDefault(topic.id(), Flow.NONE).times(-1));
                }
            } else if (here.partitions() > 0 || now.containsKey(topic.id())) {
                rows.add(new Row(topic.name(), totals, here));
            }
        }
        counted = now;
        if (seen > topicsMax) {
            rows.add(new Row(OTHERS, others, rest));
        }
        return rows;
    }

    private static GaugeDataPointSnapshot size(Row row, String tier, long bytes) {
        return GaugeDataPointSnapshot.builder()
                .labels(Labels.of("topic", row.topic(), "tier", tier))
                .value((double) bytes)
                .build();
    }

    private static CounterSnapshot counter(
            String name, String help, List<Row> rows, ToDoubleFunction<Flow> value) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
        for (Row row : rows) {
            counter.dataPoint(
                    CounterSnapshot.CounterDataPointSnapshot.builder()
                            .labels(Labels.of("topic", row.topic()))
                            .value(Math.max(0, value.applyAsDouble(row.totals())))
                            .build());
        }
        return counter.build();
    }
}
