// SPDX-License-Identifier: Apache-2.0

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;

/// Counts the records of `events` by key, exactly once, and writes every count to `counts`. Has a
/// repartition topic and a changelog topic. Stops cleanly when its standard input ends.
///
/// Arguments: settings as `key=value`. `MigrationIT` moves it from Kafka to Varve.
public final class Counting {
    public static void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        properties.put("application.id", "counting");
        properties.put("default.key.serde", Serdes.StringSerde.class);
        properties.put("default.value.serde", Serdes.StringSerde.class);
        properties.put("processing.guarantee", "exactly_once_v2");
        properties.put("commit.interval.ms", "500");
        properties.put("statestore.cache.max.bytes", "0");
        for (String argument : arguments) {
            String[] pair = argument.split("=", 2);
            properties.put(pair[0], pair[1]);
        }
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("events")
                .groupBy((key, value) -> key)
                .count(Materialized.as("keys"))
                .toStream()
                .mapValues(count -> count.toString())
                .to("counts");
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        streams.setUncaughtExceptionHandler(error -> {
            error.printStackTrace();
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.start();
        System.in.readAllBytes();
        streams.close(
                CloseOptions.groupMembershipOperation(
                        CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }
}
