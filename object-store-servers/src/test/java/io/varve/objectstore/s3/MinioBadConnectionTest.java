// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore.s3;

import io.varve.objectstore.BadConnectionContract;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.StoreLimits;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
@Tag("every-run")
final class MinioBadConnectionTest extends BadConnectionContract {
    @RegisterExtension static final Minio MINIO = new Minio();

    @Override
    protected S3Server server() {
        return MINIO.server();
    }

    @Override
    protected Optional<ObjectStore> openUnsigned(String bucket, URI through, StoreLimits limits)
            throws IOException {
        return Optional.of(server().openToEverybody(bucket, through, limits));
    }
}
