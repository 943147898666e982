// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.api.Loggers;
import io.varve.broker.disk.DiskMeter;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.OwnProgram;
import io.varve.broker.service.Service;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// What a broker finds around it: the bucket and the disk as they are, or as a test wants them; the
/// loggers of its process.
///
/// @param bucket put around the store that the configuration names
/// @param program starts scheduled rehearsals; empty where the broker is embedded
/// @param features make the services of other modules
/// @param isCopy whether the bucket is a rehearsal's copy of another cluster's
/// @param clock the machine's
record Surroundings(
        UnaryOperator<ObjectStore> bucket,
        Disks disks,
        Loggers loggers,
        Optional<OwnProgram> program,
        List<Function<BrokerContext, Service>> features,
        boolean isCopy,
        InstantSource clock) {

    Surroundings(UnaryOperator<ObjectStore> bucket, Disks disks) {
        this(
                bucket,
                disks,
                Loggers.none(),
                Optional.empty(),
                List.of(),
                false,
                InstantSource.system());
    }

    /// The disk that holds a directory.
    interface Disks {
        DiskMeter of(Path directory) throws IOException;
    }

    static Surroundings real() {
        return real(Loggers.none(), Optional.empty(), List.of());
    }

    static Surroundings ofCopy(ObjectStore copy) {
        return new Surroundings(
                _ -> copy,
                real().disks(),
                Loggers.none(),
                Optional.empty(),
                List.of(),
                true,
                InstantSource.system());
    }

    static Surroundings real(
            Loggers loggers,
            Optional<OwnProgram> program,
            List<Function<BrokerContext, Service>> features) {
        return new Surroundings(
                UnaryOperator.identity(),
                directory -> DiskMeter.of(Files.getFileStore(directory)),
                loggers,
                program,
                features,
                false,
                InstantSource.system());
    }
}
