// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore.gcs;

import com.google.api.client.http.HttpResponseException;
import com.google.auth.Retryable;
import io.varve.objectstore.Causes;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.gcs.GcsFailure.Next;
import io.varve.objectstore.http.ServiceAway;
import java.io.IOException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// What a failure means to a caller, and what a human can do about it. Credentials are in none of
/// it: the SDK's messages have none, and ours add only names and numbers. Immutable.
final class GcsErrors {
    private static final String CREDENTIALS =
            "; give valid credentials: object-store.gcs.credentials-file, GOOGLE_APPLICATION_CREDENTIALS, or another source of Google's Application Default Credentials";

    private static final String LOGIN =
            "; the login has expired: run gcloud auth application-default login. A broker needs credentials that last, as a service account";

    /// The SDK gives the status of a metadata server, and of some others, in words only.
    private static final Pattern FAILED_SERVER = Pattern.compile("Error code (5\\d\\d|429)\\b");

    /// The store keeps an object on purpose.
    private static final Set<String> KEPT =
            Set.of("retentionPolicyNotMet", "objectUnderActiveHold", "objectRetentionNotMet");

    private final GcsAddress address;

    GcsErrors(GcsAddress address) {
        this.address = address;
    }

    /// Whoever gives tokens out did not.
    static final class NoToken extends IOException {
        private static final long serialVersionUID = 1L;

        NoToken(Throwable cause) {
            super(cause);
        }
    }

    /// @param key of the object, or null for a request about many or about the bucket
    /// @param late the time of the attempt, when it was over
    GcsFailure translate(
            StoreOperation operation,
            @Nullable String key,
            IOException failure,
            @Nullable Duration late) {
        @Nullable ObjectStoreException ours = Causes.first(failure, ObjectStoreException.class);
        if (ours != null) {
            return new GcsFailure(ours, Next.NEVER);
        }
        String where = where(operation, key);
        if (failure instanceof GcsRefusal refusal) {
            return new GcsFailure(ofRefusal(refusal, operation, key), next(refusal));
        }
        if (Causes.first(failure, NoToken.class) != null) {
            return withoutToken(failure, where);
        }
        if (late != null) {
            return new GcsFailure(
                    new ObjectStoreException.Transient(
                            "no answer in time: " + where + ", timeMs=" + late.toMillis(), failure),
                    Next.SOON);
        }
        String facts = where + ", error=" + Causes.reason(failure);
        if (Causes.first(failure, CertificateException.class) != null
                || Causes.first(failure, SSLPeerUnverifiedException.class) != null) {
            return new GcsFailure(
                    new ObjectStoreException.Denied(
                            "the server's certificate is not trusted: "
                                    + facts
                                    + "; if the store has a CA of its own, set object-store.ca-file",
                            failure),
                    Next.NEVER);
        }
        boolean unknown = Causes.first(failure, UnknownHostException.class) != null;
        return new GcsFailure(
                new ObjectStoreException.Transient(
                        unknown
                                ? "the endpoint's name does not resolve: "
                                        + facts
                                        + "; is it right?"
                                : "no answer from the store: " + facts,
                        failure),
                Next.SOON);
    }

    private static Next next(GcsRefusal refusal) {
        return refusal.slowsDown() ? Next.LATER : refusal.passes() ? Next.SOON : Next.NEVER;
    }

    /// What an answer means that is no success.
    ObjectStoreException ofRefusal(
            GcsRefusal answer, StoreOperation operation, @Nullable String key) {
        int status = answer.status();
        String facts =
                where(operation, key)
                        + ", status="
                        + status
                        + (answer.reason().isEmpty() ? "" : ", reason=" + answer.reason());
        if (answer.passes()) {
            return new ObjectStoreException.Transient(
                    (answer.slowsDown() ? "the store asks to slow down: " : "the store failed: ")
                            + facts
                            + said(answer),
                    answer);
        }
        if (status == 404) {
            boolean object = isMissingObject(answer, operation, key);
            return new ObjectStoreException.NotFound(
                    object
                            ? "no such object: " + facts
                            : "no such bucket: "
                                    + facts
                                    + "; create it, or correct its name or the endpoint",
                    answer);
        }
        if (status == 412 && !answer.reason().toLowerCase(Locale.ROOT).contains("constraint")) {
            return new ObjectStoreException.AlreadyExists("object exists: " + facts, answer);
        }
        return new ObjectStoreException.Denied(
                "the store refused: " + facts + said(answer) + remedy(operation, answer), answer);
    }

    /// Only reads can miss an object; what a put or a listing misses is the bucket.
    private static boolean isMissingObject(
            GcsRefusal answer, StoreOperation operation, @Nullable String key) {
        boolean reads =
                operation == StoreOperation.GET
                        || operation == StoreOperation.HEAD
                        || operation == StoreOperation.DELETE;
        return key != null && reads && !namesBucket(answer);
    }

    /// Whether an answer says that the bucket itself is missing.
    static boolean namesBucket(GcsRefusal answer) {
        return answer.words().toLowerCase(Locale.ROOT).contains("bucket does not exist");
    }

    private static String said(GcsRefusal answer) {
        return answer.words().isBlank() ? "" : ", says=" + answer.words();
    }

    private static String remedy(StoreOperation operation, GcsRefusal answer) {
        String words = answer.words().toLowerCase(Locale.ROOT);
        if (KEPT.contains(answer.reason()) || words.contains("retention policy")) {
            return "; a retention policy or a hold keeps the object: Varve has to be able to delete and overwrite its objects, which a retention policy allows when Object Versioning is on";
        }
        if (words.contains("kms")) {
            return "; the key that encrypts the bucket cannot be used: is it enabled, and has the project's Cloud Storage service agent the role Cloud KMS CryptoKey Encrypter/Decrypter?";
        }
        if (words.contains("requester pays")) {
            return "; Varve does not pay for requests to a bucket of others: turn Requester Pays off";
        }
        if (words.contains("crc32c")) {
            return "; the bytes were damaged on the way: retry";
        }
        return switch (answer.status()) {
            case 301, 302, 307, 308 ->
                    "; the store redirects to another endpoint: is this one right?";
            case 401 -> CREDENTIALS;
            case 403 -> missing(operation);
            case 407 -> "; the proxy requires credentials, which Varve does not support";
            case 501 -> "; this server does not know the request";
            case 507 -> "; the store has no space left";
            default -> "";
        };
    }

    /// The permission that a refused request takes, and the roles that have it.
    private static String missing(StoreOperation operation) {
        String permission =
                switch (operation) {
                    case PUT -> "storage.objects.create (and delete, to overwrite)";
                    case GET, HEAD -> "storage.objects.get";
                    case DELETE -> "storage.objects.delete";
                    case LIST, SERVER_TIME -> "storage.objects.list";
                };
        return "; the credentials lack "
                + permission
                + " here, or the bucket is read-only: a broker needs the role Storage Object User (roles/storage.objectUser) on it, a reader Storage Object Viewer (roles/storage.objectViewer)";
    }

    private static GcsFailure withoutToken(IOException failure, String where) {
        @Nullable Retryable said = Causes.first(failure, Retryable.class);
        @Nullable HttpResponseException answer = Causes.first(failure, HttpResponseException.class);
        boolean away =
                ServiceAway.byFailure(failure)
                        || (answer != null && ServiceAway.byStatus(answer.getStatusCode()))
                        || FAILED_SERVER.matcher(Causes.reason(failure)).find();
        String facts = where + ", error=" + Causes.reason(failure);
        if (away || (said != null && said.isRetryable())) {
            return new GcsFailure(
                    new ObjectStoreException.Transient(
                            "Google gave no access token for the credentials: " + facts, failure),
                    Next.SOON);
        }
        return new GcsFailure(
                new ObjectStoreException.Denied(
                        "the credentials gave no access token: "
                                + facts
                                + (hasExpired(failure) ? LOGIN : CREDENTIALS),
                        failure),
                Next.NEVER);
    }

    /// Whether a login of a human, by `gcloud`, is over.
    private static boolean hasExpired(IOException failure) {
        String reason = Causes.reason(failure);
        return reason.contains("expired or revoked") || reason.contains("invalid_rapt");
    }

    GcsFailure interrupted(
            StoreOperation operation, @Nullable String key, @Nullable IOException failure) {
        return new GcsFailure(
                new ObjectStoreException.Transient(
                        "interrupted: " + where(operation, key), failure),
                Next.NEVER);
    }

    GcsFailure closed(StoreOperation operation, @Nullable String key, Exception failure) {
        return new GcsFailure(
                new ObjectStoreException.Transient(
                        "connection is closed: " + where(operation, key), failure),
                Next.NEVER);
    }

    private String where(StoreOperation operation, @Nullable String key) {
        return "operation="
                + operation.name().toLowerCase(Locale.ROOT)
                + (key == null ? "" : ", key=" + key)
                + ", "
                + address.place();
    }
}
