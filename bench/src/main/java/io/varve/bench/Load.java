// SPDX-License-Identifier: Apache-2.0
package io.varve.bench;

import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// The clients of `bench/run`. Reads commands, one a line, and answers each with one line of
/// `name=value` figures. One process serves a whole run: its code is compiled before anything is
/// measured, and is equally fast for all brokers.
///
/// ```
/// create    to=BOOTSTRAP topic= partitions= replicas= [configs=key:value,key:value]
/// delete    to= topic=
/// produce   to= topic= records= bytes= [rate= a second] [linger=ms] [batch=bytes]
///           [partition=] or [spread=partitions]      otherwise the producer chooses
///           [seconds= [step=records]]                may end early: see TimeLimit
/// trickle   to= topic= rate= bytes= seconds=         with a group's consumer; three answers
/// tiered    to= topic= partitions=                   how far Kafka has copied its segments
/// consume   to= topic= partitions= records=          from the first record on
/// trim      to= topic= partitions=                   deletes all records
/// arrival   to= topic= partitions= records=          waits for so many more; two answers
/// readers   to= topic= clients= seconds=             many, of the first records, which must be 1 KB each
/// slow      to= topic= clients= records= seconds=    consumers of 200 KB a second, spread over partition 0
/// both      as produce, with partitions=, and a consumer at the end of the topic
/// roundtrip to= topic= records= bytes=               the next one is sent when the last was read
/// failover  to= topic= pids=1,2,3 signal=KILL|TERM   for the leader of partition 0
/// cold      bucket=URL topic= parallel=              without a broker
/// crowd     to= topics= partitions= replicas= groups=   with records and committed offsets
/// held-create  to= topic= partitions= replicas=      with archive.before.ack
/// held-plain   to= topic= rate= seconds=
/// held-commits to= topic= clients= seconds=
/// ```
public final class Load {
    private static final byte[][] VALUES = new byte[1000][];

    private final Map<String, String> arguments;

    /// How many records a producer has sent, once it has ended.
    private final AtomicInteger produced = new AtomicInteger(Integer.MAX_VALUE);

    private Load(Map<String, String> arguments) {
        this.arguments = arguments;
    }

    public static void main(String[] none) throws Exception {
        BufferedReader commands =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ", -1);
            Map<String, String> arguments = new HashMap<>();
            for (String word : List.of(words).subList(1, words.length)) {
                String[] pair = word.split("=", 2);
                arguments.put(pair[0], pair[1]);
            }
            System.out.println(new Load(arguments).run(words[0]));
        }
    }

    private String run(String command) throws Exception {
        return switch (command) {
            case "create" -> create();
            case "delete" -> delete();
            case "produce" -> produce();
            case "trickle" ->
                    new Trickle(client(Map.of()), text("topic"), values(number("bytes")))
                            .run(number("rate"), number("seconds"), System.out::println);
            case "tiered" ->
                    TieredOffsets.of(client(Map.of()), text("topic"), number("partitions"));
            case "consume" -> consume();
            case "trim" -> backlog().trim();
            case "arrival" -> backlog().arrival(number("records"), System.out::println);
            case "readers" -> readers();
            case "slow" -> slow();
            case "both" -> both();
            case "roundtrip" -> roundTrip();
            case "failover" ->
                    new Failover()
                            .run(
                                    text("to"),
                                    text("topic"),
                                    Stream.of(text("pids").split(",")).map(Long::valueOf).toList(),
                                    text("signal").equals("KILL"));
            case "held-create" -> {
                held().create(number("partitions"), (short) number("replicas"));
                yield "ok=1";
            }
            case "crowd" -> {
                new Crowd(client(Map.of()), number("topics"), number("partitions"))
                        .make((short) number("replicas"), number("groups"));
                yield "ok=1";
            }
            case "held-plain" -> held().plain(number("rate"));
            case "held-commits" -> held().transactions(number("clients"));
            case "cold" -> ColdReads.round(text("bucket"), text("topic"), number("parallel"));
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
    }

    private Backlog backlog() {
        return new Backlog(client(Map.of()), text("topic"), number("partitions"));
    }

    private HeldAcks held() {
        return new HeldAcks(client(Map.of()), text("topic"), number("seconds", 0));
    }

    private String text(String name) {
        String value = arguments.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return value;
    }

    private int number(String name) {
        return Integer.parseInt(text(name));
    }

    private int number(String name, int otherwise) {
        return arguments.containsKey(name) ? number(name) : otherwise;
    }

    private String create() throws Exception {
        NewTopic topic =
                new NewTopic(text("topic"), number("partitions"), (short) number("replicas"));
        Map<String, String> configs = new HashMap<>();
        if (arguments.containsKey("configs")) {
            for (String config : text("configs").split(",", -1)) {
                String[] pair = config.split(":", 2);
                configs.put(pair[0], pair[1]);
            }
        }
        try (Admin admin = Admin.create(client(Map.of()))) {
            admin.createTopics(List.of(topic.configs(configs))).all().get();
        }
        // Kafka may take the second batch of a new partition before the first, which it then
        // refuses until the producer gives up. So each partition gets one record before all else.
        try (KafkaProducer<byte[], byte[]> producer = producer()) {
            for (int partition = 0; partition < number("partitions"); partition++) {
                var _ = producer.send(new ProducerRecord<>(text("topic"), partition, null, null));
            }
        }
        return "ok=1";
    }

    private String delete() throws Exception {
        try (Admin admin = Admin.create(client(Map.of()))) {
            admin.deleteTopics(List.of(text("topic"))).all().get();
        }
        return "ok=1";
    }

    /// Latencies count from when a record was due, not from when there was time to send it.
    private String produce() {
        String topic = text("topic");
        double pauseNs = 1e9 / number("rate", Integer.MAX_VALUE);
        boolean paced = arguments.containsKey("rate");
        int spread = number("spread", 0);
        Integer only =
                arguments.containsKey("partition") ? Integer.valueOf(number("partition")) : null;
        TimeLimit limit = new TimeLimit(number("seconds", Integer.MAX_VALUE), number("step", 1));
        byte[][] values = values(number("bytes"));
        long[] latencies = new long[number("records")];
        AtomicInteger failed = new AtomicInteger();
        try (KafkaProducer<byte[], byte[]> producer = producer()) {
            producer.partitionsFor(topic);
            long startNs = System.nanoTime();
            int sent = 0;
            for (; sent < latencies.length; sent++) {
                int record = sent;
                long dueNs = paced ? startNs + (long) (record * pauseNs) : System.nanoTime();
                if (limit.isReached(sent, dueNs - startNs)) {
                    break;
                }
                Trickle.waitUntil(dueNs);
                Integer partition = spread > 0 ? Integer.valueOf(record % spread) : only;
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic, partition, null, values[record % values.length]),
                                (metadata, error) -> {
                                    latencies[record] = System.nanoTime() - dueNs;
                                    if (error != null) {
                                        failed.incrementAndGet();
                                    }
                                });
            }
            producer.flush();
            produced.set(sent);
            return figures(
                    System.nanoTime() - startNs, Arrays.copyOf(latencies, sent), failed.get());
        }
    }

    private String both() throws Exception {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            consumer.seekToEnd(consumer.assignment());
            consumer.assignment().forEach(consumer::position);
            FutureTask<String> producing = new FutureTask<>(this::produce);
            Thread.ofPlatform().start(producing);
            String read = read(consumer);
            producing.get();
            return read;
        }
    }

    private String consume() {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            consumer.seekToBeginning(consumer.assignment());
            return read(consumer);
        }
    }

    private String slow() {
        long endNs = System.nanoTime() + number("seconds") * 1_000_000_000L;
        int clients = number("clients");
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < clients; i++) {
                long offset = (long) number("records") * i / clients;
                threads.execute(() -> readSlowly(offset, endNs));
            }
        }
        return "ok=1";
    }

    private void readSlowly(long offset, long endNs) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            consumer.seek(new TopicPartition(text("topic"), 0), offset);
            while (System.nanoTime() < endNs) {
                LockSupport.parkNanos(consumer.poll(Duration.ofSeconds(1)).count() * 5_000_000L);
            }
        }
    }

    /// Each asks for the first four megabytes of a topic again and again, and looks at none of
    /// them: a thousand of Kafka's consumers would keep this machine busier than the broker.
    private String readers() throws Exception {
        List<Future<Long>> readers = new ArrayList<>();
        long startNs = System.nanoTime();
        long endNs = startNs + number("seconds") * 1_000_000_000L;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < number("clients"); i++) {
                readers.add(threads.submit(() -> askAgainAndAgain(endNs)));
            }
        }
        long bytes = 0;
        for (Future<Long> reader : readers) {
            bytes += reader.get();
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return String.format(Locale.ROOT, "seconds=%.4f bytes=%d", seconds, bytes);
    }

    /// As a consumer does, it also gets answers without records when the broker has no time for it.
    ///
    /// @return how many bytes came
    private long askAgainAndAgain(long endNs) throws IOException {
        String[] address = text("to").split(":", 2);
        byte[] buffer = new byte[1 << 16];
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            long read = 0;
            long megabyte = 0;
            while (System.nanoTime() < endNs) {
                socket.getOutputStream().write(fetch(megabyte % 4 * 1_000));
                int length = in.readInt();
                for (int left = length; left > 0; ) {
                    int came = Math.min(left, buffer.length);
                    in.readFully(buffer, 0, came);
                    left -= came;
                }
                read += length;
                megabyte += length > 1_000 ? 1 : 0;
            }
            return read;
        }
    }

    /// A request for a megabyte from an offset on, with its length.
    private byte[] fetch(long offset) {
        short version = 12; // the last one that names topics
        var partition =
                new FetchRequest.PartitionData(
                        Uuid.ZERO_UUID, offset, 0, 1 << 20, Optional.empty());
        ByteBuffer request =
                FetchRequest.Builder.forConsumer(
                                version,
                                500,
                                1,
                                Map.of(new TopicPartition(text("topic"), 0), partition))
                        .setMaxBytes(1 << 20)
                        .build(version)
                        .serializeWithHeader(
                                new RequestHeader(ApiKeys.FETCH, version, "reader", 1));
        return ByteBuffer.allocate(Integer.BYTES + request.remaining())
                .putInt(request.remaining())
                .put(request)
                .array();
    }

    /// From when the first records came to the last.
    private String read(KafkaConsumer<byte[], byte[]> consumer) {
        int records = number("records");
        int read = consumer.poll(Duration.ofSeconds(60)).count();
        long startNs = System.nanoTime();
        long lastNs = startNs;
        while (read < Math.min(records, produced.get())) {
            int came = consumer.poll(Duration.ofMillis(100)).count();
            if (came > 0) {
                read += came;
                lastNs = System.nanoTime();
            } else if (System.nanoTime() - lastNs > 60e9) {
                return "failed=" + (records - read);
            }
        }
        return String.format(
                Locale.ROOT, "seconds=%.4f records=%d", (lastNs - startNs) / 1e9, read);
    }

    private String roundTrip() {
        int records = number("records");
        byte[][] values = values(number("bytes"));
        long[] latencies = new long[records];
        long startNs = System.nanoTime();
        try (KafkaProducer<byte[], byte[]> producer = producer();
                KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            consumer.seekToEnd(consumer.assignment());
            consumer.assignment().forEach(consumer::position);
            for (int i = 0; i < records; i++) {
                long sentNs = System.nanoTime();
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        text("topic"), 0, null, values[i % values.length]));
                if (consumer.poll(Duration.ofSeconds(60)).count() != 1) {
                    return "failed=1";
                }
                latencies[i] = System.nanoTime() - sentNs;
            }
        }
        return figures(System.nanoTime() - startNs, latencies, 0);
    }

    private static String figures(long elapsedNs, long[] latencies, int failed) {
        Arrays.sort(latencies);
        return String.format(
                Locale.ROOT,
                "seconds=%.4f records=%d p50=%.3f p99=%.3f p999=%.3f failed=%d",
                elapsedNs / 1e9,
                latencies.length,
                latencies[latencies.length / 2] / 1e6,
                latencies[(int) (latencies.length * 0.99)] / 1e6,
                latencies[(int) (latencies.length * 0.999)] / 1e6,
                failed);
    }

    /// Settings of a client, which uses TLS when `-Dca=FILE` names the brokers' authority.
    private Map<String, Object> client(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", text("to"));
        String authority = System.getProperty("ca");
        if (authority != null) {
            settings.put("security.protocol", "SSL");
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.location", authority);
        }
        return settings;
    }

    /// Has Kafka's defaults, unless the command says otherwise.
    private KafkaProducer<byte[], byte[]> producer() {
        Map<String, Object> settings = client(Map.of());
        if (arguments.containsKey("linger")) {
            settings.put("linger.ms", number("linger"));
        }
        if (arguments.containsKey("batch")) {
            settings.put("batch.size", number("batch"));
        }
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        client(Map.of("enable.auto.commit", false)),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        consumer.assign(
                IntStream.range(0, number("partitions", 1))
                        .mapToObj(partition -> new TopicPartition(text("topic"), partition))
                        .toList());
        return consumer;
    }

    /// Letters, which no file system and no network compresses to nothing.
    private static byte[][] values(int bytes) {
        if (VALUES[0] == null || VALUES[0].length != bytes) {
            Random random = new Random(7);
            for (int i = 0; i < VALUES.length; i++) {
                VALUES[i] = new byte[bytes];
                for (int at = 0; at < bytes; at++) {
                    VALUES[i][at] = (byte) ('A' + random.nextInt(26));
                }
            }
        }
        return VALUES;
    }
}
