// SPDX-License-Identifier: Apache-2.0

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/// The worker of `clients/workers/run` with Kafka Streams, exactly once.
public final class Worker {
    public static void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        properties.put("application.id", "streams");
        properties.put("bootstrap.servers", arguments[0]);
        properties.put("state.dir", "state");
        properties.put("default.key.serde", Serdes.StringSerde.class);
        properties.put("default.value.serde", Serdes.StringSerde.class);
        properties.put("processing.guarantee", "exactly_once_v2");
        properties.put("max.poll.records", "3");
        properties.put("heartbeat.interval.ms", "500");
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("app-requests").to("app-streams");
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        streams.setUncaughtExceptionHandler(error -> {
            error.printStackTrace();
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.setStateListener((state, before) -> System.out.println(before + " -> " + state));
        streams.start();
        System.in.readAllBytes();
        System.exit(0);
    }
}
