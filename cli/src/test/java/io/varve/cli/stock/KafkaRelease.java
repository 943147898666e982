// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import java.io.IOException;

/// The releases of stock Kafka that tests can start.
public enum KafkaRelease {
    V4_3("4.3.1"),
    V3_9("3.9.2"),
    /// With ZooKeeper. Its logins do not work on Java 25.
    V2_8("2.8.2");

    private final String version;

    KafkaRelease(String version) {
        this.version = version;
    }

    public String version() {
        return version;
    }

    boolean needsZooKeeper() {
        return this == V2_8;
    }

    String classPath() throws IOException, InterruptedException {
        return this == V4_3
                ? Jars.of("bench/kafka/pom.xml", "kafka-server")
                : Jars.of(
                        "clients/old-kafka/pom.xml",
                        "kafka-server-" + version,
                        "-Dkafka.version=" + version);
    }
}
