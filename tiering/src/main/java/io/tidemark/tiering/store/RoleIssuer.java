package io.tidemark.tiering.store;

import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.runtime.Clock;
import io.tidemark.tiering.store.RenewedKeys.Issued;
import io.tidemark.tiering.store.StoreException.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.HttpCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;

/**
 * Fetches the credentials of a container's or an instance's role. Each request has a new provider of the SDK. One that has credentials
 * already would hide a failed renewal, serve expired keys for minutes, and log the response with its secrets. Thread-safe.
 */
final class RoleIssuer implements RenewedKeys.Issuer {
    private static final Duration LIFE_WITHOUT_EXPIRATION = Duration.ofHours(1);

    private final String name;
    private final Supplier<HttpCredentialsProvider> providers;
    private final Clock clock;
    private final ThreadFactory threads = new NamedDaemons("tidemark-tier-role");

    // Guarded by this.
    private @Nullable CompletableFuture<Issued> latest;
    private boolean isClosed;

    private RoleIssuer(String name, Supplier<HttpCredentialsProvider> providers, Clock clock) {
        this.name = name;
        this.providers = providers;
        this.clock = clock;
    }

    static RoleIssuer ofContainer(Clock clock) {
        return new RoleIssuer(
                "the container's role",
                () -> ContainerCredentialsProvider.builder().build(),
                clock);
    }

    static RoleIssuer ofInstance(Clock clock) {
        return new RoleIssuer(
                "the instance's role",
                () -> InstanceProfileCredentialsProvider.builder()
                        .profileFile(S3Clients.NO_PROFILES)
                        .build(),
                clock);
    }

    /** The SDK's timeouts for connecting and reading end a request that stands still. */
    @Override
    public synchronized CompletableFuture<Issued> request() {
        if (isClosed) {
            return CompletableFuture.failedFuture(ThreadedStore.closed());
        }
        latest = CompletableFuture.supplyAsync(
                this::fetch, task -> threads.newThread(task).start());
        return latest;
    }

    private Issued fetch() {
        AwsCredentials keys;
        try (HttpCredentialsProvider provider = providers.get()) {
            keys = provider.resolveCredentials();
        } catch (RuntimeException e) {
            throw new StoreException(Kind.DENIED, name + " gives no credentials: " + S3Failures.ofRole(e));
        }
        String token = keys instanceof AwsSessionCredentials session ? session.sessionToken() : "";
        Instant expiration = keys.expirationTime()
                .orElse(Instant.ofEpochMilli(clock.wallMs()).plus(LIFE_WITHOUT_EXPIRATION));
        return new Issued(new S3Credentials(keys.accessKeyId(), keys.secretAccessKey(), token), expiration);
    }

    @Override
    public void close() {
        CompletableFuture<Issued> open;
        synchronized (this) {
            isClosed = true;
            open = latest;
        }
        // Outside the lock, since RenewedKeys takes its own when a request ends.
        if (open != null) {
            open.completeExceptionally(ThreadedStore.closed());
        }
    }
}
