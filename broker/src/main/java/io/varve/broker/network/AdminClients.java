// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.network;

import java.lang.reflect.Method;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.utils.Time;

/// Makes Kafka's admin client over a transport of ours, for which Kafka has no public way.
// Stateless.

public final class AdminClients {
    private AdminClients() {}

    /// Closing the client closes the transport.
    public static Admin over(
            KafkaClient transport, AdminClientConfig config, AdminMetadataManager metadata) {
        try {
            Method create =
                    KafkaAdminClient.class.getDeclaredMethod(
                            "createInternal",
                            AdminClientConfig.class,
                            AdminMetadataManager.class,
                            KafkaClient.class,
                            Time.class);
            create.setAccessible(true);
            return (Admin) create.invoke(null, config, metadata, transport, Time.SYSTEM);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    "this version of Kafka's client cannot be used inside a broker", e);
        }
    }
}
