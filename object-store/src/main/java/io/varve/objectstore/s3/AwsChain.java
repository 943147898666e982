// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore.s3;

import io.varve.objectstore.Causes;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.http.ServiceAway;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// The sources of the SDK's default chain, in its order. The SDK's own chain reports a service that
/// is away as "no credentials", or goes on to the next source and keeps it: a pod would use its
/// node's role for good because STS was away for a moment. Here that is a transient failure.
/// Thread-safe.
final class AwsChain implements AwsCredentialsProvider, SdkAutoCloseable {
    private static final String ELSEWHERE =
            "; if this machine has no role, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

    private final List<AwsCredentialsProvider> sources;
    private final boolean workedBefore;
    private final Duration limit;
    private final AtomicReference<@Nullable FutureTask<AwsCredentials>> search =
            new AtomicReference<>();
    private volatile @Nullable AwsCredentialsProvider found;

    /// @param workedBefore whether credentials were found here in the past. If not, an instance's
    ///   metadata service that does not answer means that this is no instance of EC2
    /// @param limit longest wait for the first credentials; the SDK's own is minutes
    AwsChain(List<AwsCredentialsProvider> sources, boolean workedBefore, Duration limit) {
        this.sources = List.copyOf(sources);
        this.workedBefore = workedBefore;
        this.limit = limit;
    }

    static AwsChain standard(boolean workedBefore, Duration limit) {
        return new AwsChain(
                List.of(
                        SystemPropertyCredentialsProvider.create(),
                        EnvironmentVariableCredentialsProvider.create(),
                        WebIdentityTokenFileCredentialsProvider.create(),
                        ProfileCredentialsProvider.create(),
                        ContainerCredentialsProvider.builder().build(),
                        InstanceProfileCredentialsProvider.create()),
                workedBefore,
                limit);
    }

    /// @throws SdkClientException with an [ObjectStoreException.Transient] as its cause, if the
    ///   service is away
    @Override
    public AwsCredentials resolveCredentials() {
        AwsCredentialsProvider source = found;
        if (source == null) {
            return await(search());
        }
        try {
            return source.resolveCredentials();
        } catch (RuntimeException e) {
            throw isAway(e) ? away(e.getMessage(), e) : e;
        }
    }

    /// The one that runs, or a new one. It goes on when its callers stop waiting.
    private FutureTask<AwsCredentials> search() {
        while (true) {
            FutureTask<AwsCredentials> last = search.get();
            if (last != null && !last.isDone()) {
                return last;
            }
            FutureTask<AwsCredentials> next = new FutureTask<>(this::first);
            if (search.compareAndSet(last, next)) {
                Thread.ofPlatform().daemon().name("aws-credentials").start(next);
                return next;
            }
        }
    }

    private AwsCredentials await(FutureTask<AwsCredentials> running) {
        try {
            return running.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof SdkClientException failure
                    ? failure
                    : SdkClientException.create("Unable to load credentials", e.getCause());
        } catch (TimeoutException e) {
            throw away("no answer in " + limit.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw away("interrupted", e);
        }
    }

    private AwsCredentials first() {
        List<String> failures = new ArrayList<>();
        boolean refused = false;
        for (AwsCredentialsProvider source : sources) {
            try {
                AwsCredentials credentials = source.resolveCredentials();
                found = source;
                return credentials;
            } catch (RuntimeException e) {
                boolean guessed = source instanceof InstanceProfileCredentialsProvider;
                if (isAway(e) && (!guessed || (workedBefore && !refused))) {
                    throw away(e.getMessage() + (guessed ? ELSEWHERE : ""), e);
                }
                refused |= S3Retries.hasCause(e, SdkServiceException.class);
                failures.add(source + ": " + e.getMessage());
            }
        }
        throw SdkClientException.create("Unable to load credentials from any source: " + failures);
    }

    private static boolean isAway(RuntimeException failure) {
        SdkServiceException answer = Causes.first(failure, SdkServiceException.class);
        if (answer == null) {
            return ServiceAway.byFailure(failure);
        }
        return ServiceAway.byStatus(answer.statusCode())
                || answer.isThrottlingException()
                || (answer instanceof AwsServiceException sts
                        && S3Retries.code(sts).equals("IDPCommunicationError"));
    }

    private static SdkClientException away(@Nullable String why, Throwable cause) {
        String message = "the service that gives credentials does not answer: error=" + why;
        return SdkClientException.create(
                message, new ObjectStoreException.Transient(message, cause));
    }

    @Override
    public void close() {
        for (AwsCredentialsProvider source : sources) {
            if (source instanceof SdkAutoCloseable closeable) {
                closeable.close();
            }
        }
    }
}
