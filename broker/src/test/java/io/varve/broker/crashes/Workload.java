// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs all clients at once, each on its own thread. A client that fails, as after a time-out,
/// starts again. Owner: the test's thread.
final class Workload implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Workload.class);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> running = new ArrayList<>();

    /// Works until it fails or is interrupted.
    interface Client {
        void run(RandomGenerator random) throws ExecutionException, InterruptedException;
    }

    Workload(Clients clients, SplittableRandom random, List<Client> more) {
        List<Client> all =
                new ArrayList<>(
                        List.of(
                                new PlainWriter(clients),
                                Processor.booker(clients),
                                Processor.notifier(clients),
                                Processor.copier(clients),
                                new PassingTopics(clients),
                                new InputTrimmer(clients)));
        all.addAll(more);
        for (Client client : all) {
            RandomGenerator own = random.split();
            running.add(threads.submit(() -> repeat(client, own)));
        }
    }

    /// Sets the pace of a client. No outcome depends on it.
    static void pause(RandomGenerator random, int millisMax) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(random.nextInt(1, millisMax));
    }

    private void repeat(Client client, RandomGenerator random) {
        while (!threads.isShutdown()) {
            try {
                pause(random, 100);
                client.run(random);
            } catch (ExecutionException | InterruptedException | KafkaException e) {
                LOG.info(
                        "a client ended: client={}, error={}",
                        client.getClass().getSimpleName(),
                        e.toString());
            }
        }
    }

    /// @throws ExecutionException a client had a fault of its own
    @Override
    public void close() throws ExecutionException {
        threads.shutdownNow();
        threads.close();
        for (Future<?> client : running) {
            if (client.state() == Future.State.FAILED) {
                throw new ExecutionException(client.exceptionNow());
            }
        }
    }
}
