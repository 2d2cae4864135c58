package io.tidemark.tiering.store;

import io.tidemark.core.config.internal.S3Options.WebIdentity;
import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.text.internal.TokenFile;
import io.tidemark.tiering.store.RenewedKeys.Issued;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.services.sts.model.Credentials;

/**
 * Exchanges a web identity's token for credentials, on a thread of its own and over the store's connections. It takes one request at a
 * time.
 */
final class StsIssuer implements RenewedKeys.Issuer {
    /** Less than {@link ThreadedStore#PATIENCE}, so that a call that waits for credentials fails with the real cause. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Pattern LONG_WORD = Pattern.compile("[\\w-]{12,}");

    private final WebIdentity identity;
    private final StsClient client;
    private final Scheduler deadlines;
    private final Clock clock;
    private final String failing;
    private final ThreadPoolExecutor thread;
    private volatile @Nullable Call latest;

    StsIssuer(WebIdentity identity, String region, SdkHttpClient http, Scheduler deadlines, Clock clock) {
        this.identity = identity;
        this.deadlines = deadlines;
        this.clock = clock;
        client = S3Clients.sts(region, identity.endpoint(), http);
        failing = "STS " + identity.endpoint().map(address -> "at " + address).orElse("in " + region)
                + " gives no credentials"
                + identity.roleArn().map(arn -> " for " + arn).orElse("");
        // A request that is still queued when the next one comes has already failed.
        thread = new ThreadPoolExecutor(
                0,
                1,
                30,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                new NamedDaemons("tidemark-tier-sts"),
                new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    @Override
    public CompletableFuture<Issued> request() {
        CompletableFuture<Issued> result = new CompletableFuture<>();
        Call call = new Call(result::completeExceptionally, new Progress(clock, new AtomicLong(clock.monotonicNs())));
        latest = call;
        if (thread.isShutdown()) {
            return CompletableFuture.failedFuture(ThreadedStore.closed());
        }
        watch(call, result);
        thread.execute(() -> {
            try {
                result.complete(exchange(call, token()));
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private void watch(Call call, CompletableFuture<Issued> result) {
        if (result.isDone()) {
            return;
        }
        Duration left = PATIENCE.minus(call.progress().stillFor());
        if (left.compareTo(Duration.ZERO) > 0) {
            var _ = deadlines.schedule(left, () -> watch(call, result));
        } else {
            call.end(new StoreException(
                    Kind.SLOW, failing + ": the request stood still for " + PATIENCE.toSeconds() + " s"));
        }
    }

    private String token() {
        try {
            return TokenFile.read(identity.tokenFile());
        } catch (IOException e) {
            throw new StoreException(
                    Kind.DENIED,
                    "cannot read the web identity's token in " + identity.tokenFile() + ": " + e.getMessage());
        }
    }

    private Issued exchange(Call call, String token) {
        AssumeRoleWithWebIdentityRequest request = AssumeRoleWithWebIdentityRequest.builder()
                .roleArn(identity.roleArn().orElse(null))
                .roleSessionName(identity.sessionName())
                .webIdentityToken(token)
                .build();
        Credentials given;
        try {
            given = S3Http.within(call, () -> client.assumeRoleWithWebIdentity(request))
                    .credentials();
        } catch (RuntimeException e) {
            throw S3Failures.ofSts(failing, e, text -> redact(text, token));
        }
        if (given == null
                || given.expiration() == null
                || Stream.of(given.accessKeyId(), given.secretAccessKey(), given.sessionToken())
                        .anyMatch(value -> value == null || !value.strip().matches("[!-~]+"))) {
            throw S3Failures.notFromSts(failing);
        }
        return new Issued(
                new S3Credentials(
                        given.accessKeyId().strip(),
                        given.secretAccessKey().strip(),
                        given.sessionToken().strip()),
                given.expiration());
    }

    /** A refusal may quote the token: whole, as it was sent, or in part. */
    private static String redact(String text, String token) {
        String mark = "[redacted]";
        return LONG_WORD
                .matcher(text.replace(token, mark).replace(URLEncoder.encode(token, StandardCharsets.UTF_8), mark))
                .replaceAll(word -> token.contains(word.group()) ? mark : word.group());
    }

    @Override
    public void close() {
        thread.shutdown();
        Call call = latest;
        if (call != null) {
            call.end(ThreadedStore.closed());
        }
        client.close();
    }
}
