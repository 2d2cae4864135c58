package io.tidemark.client.auth;

import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bearer token of one or more clients. It is obtained when a client first needs it, and again when three quarters of its life have
 * passed or a broker has refused it. If that fails, the token stays in use until it expires. Thread-safe; it needs no closing.
 */
public final class Tokens {
    private static final Logger LOG = LoggerFactory.getLogger(Tokens.class);
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final long MIN_PAUSE_NS = Duration.ofSeconds(1).toNanos();
    private static final long MAX_PAUSE_NS = Duration.ofSeconds(10).toNanos();

    private final Source source;
    private final String origin;
    private final Executor threads;
    private final Clock clock;

    // Guarded by this.
    private @Nullable CompletableFuture<String> attempt;
    private @Nullable String token;
    private long expiresNs;
    private long attemptEndedNs;
    private long dueNs;
    private long backoffNs = MIN_PAUSE_NS;
    private String problem = "";

    /** May wait. */
    @FunctionalInterface
    interface Source {
        String obtain() throws TokenException;
    }

    /** @param origin what the source gives, for errors */
    Tokens(Source source, String origin, Executor threads, Clock clock) {
        this.source = source;
        this.origin = origin;
        this.threads = threads;
        this.clock = clock;
    }

    private static Tokens of(Source source, String origin) {
        Executor threads = task -> {
            Thread thread = new Thread(task, "tidemark-token");
            thread.setDaemon(true);
            thread.start();
        };
        return new Tokens(source, origin, threads, new SystemClock());
    }

    /**
     * Tokens from the application's own code.
     *
     * @param supplier returns a JWT. It is called on a thread of its own, one call at a time, and may wait; if it throws, it is called
     *     again later
     */
    public static Tokens from(Supplier<String> supplier) {
        return of(() -> Objects.requireNonNullElse(supplier.get(), ""), "the supplier's token");
    }

    /** Tokens from a file that another program keeps current, as Kubernetes does with a projected service account token. */
    public static Tokens fromFile(Path file) {
        return of(() -> read(file), "the token file " + requireFileName(file));
    }

    /** Throws {@link IllegalArgumentException} for a token that was given in place of a file, whose name appears in errors. */
    public static Path requireFileName(Path file) {
        if (file.toString().matches("(?s).*eyJ[\\w-]{10,}+\\.[\\w-]{10,}+\\..*")) {
            throw new IllegalArgumentException("expected the name of a file, not a token");
        }
        return file;
    }

    /**
     * Tokens from their issuer.
     *
     * @throws UncheckedIOException if the file of authorities cannot be used
     */
    public static Tokens fromIssuer(ClientCredentials credentials) {
        try {
            return of(new TokenEndpoint(credentials)::request, "the token for " + credentials);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static String read(Path file) throws TokenException {
        try {
            return TextFile.read(file, MAX_FILE_BYTES).text();
        } catch (IOException e) {
            String why = e instanceof NoSuchFileException ? "there is no such file" : e.toString();
            throw new TokenException("cannot read the token file " + file + ": " + why, false);
        }
    }

    /**
     * The token to send now, or a {@link TokenException}. Clients call this for each call. A token that seems to have expired is still
     * given if the source has just returned it: this machine's clock may be wrong, and the broker decides.
     */
    public synchronized CompletableFuture<String> current() {
        refreshIfDue();
        return token != null && clock.monotonicNs() - expiresNs < 0
                ? CompletableFuture.completedFuture(token)
                : Objects.requireNonNull(attempt).copy();
    }

    /** Begins to obtain a new token, if it is time for that. Open clients call this every second. */
    public synchronized void refreshIfDue() {
        if (attempt == null || (attempt.isDone() && clock.monotonicNs() - dueNs >= 0)) {
            CompletableFuture<String> next = new CompletableFuture<>();
            attempt = next;
            threads.execute(() -> obtain(next));
        }
    }

    /** Has a new token obtained early. Clients call this when a broker refuses them: the issuer may have withdrawn the token's key. */
    public synchronized void refused() {
        if (attemptEndedNs + backoffNs - dueNs < 0) {
            backOff();
        }
    }

    private void obtain(CompletableFuture<String> result) {
        try {
            Token obtained = Token.parse(source.obtain(), origin, clock.wallMs());
            adopt(obtained);
            result.complete(obtained.value());
        } catch (TokenException e) {
            fail(e, result);
        } catch (RuntimeException | Error e) {
            // An Error too: calls wait for this result. The message of a supplier's exception may hold a secret.
            fail(new TokenException("cannot get " + origin + ": " + e.getClass().getName(), true), result);
        }
    }

    private synchronized void adopt(Token obtained) {
        long nowNs = clock.monotonicNs();
        long lifeNs = obtained.life().toNanos();
        if (lifeNs > 0 && (token == null || nowNs - (expiresNs - lifeNs / 2) >= 0)) {
            // A renewal in its time. Early ones keep their backoff, so that a client that is always refused spares the
            // issuer.
            backoffNs = MIN_PAUSE_NS;
        }
        token = obtained.value();
        expiresNs = nowNs + lifeNs;
        attemptEndedNs = nowNs;
        problem = "";
        if (lifeNs > 0) {
            dueNs = nowNs + lifeNs / 4 * 3;
        } else {
            backOff();
        }
    }

    private void fail(TokenException failure, CompletableFuture<String> result) {
        String why = String.valueOf(failure.getMessage());
        boolean isNews;
        synchronized (this) {
            attemptEndedNs = clock.monotonicNs();
            backOff();
            // Without a token, the failure of a call says it.
            isNews = token != null && !why.equals(problem);
            problem = why;
        }
        if (isNews) {
            LOG.warn("{}; the current token stays in use until it expires", why);
        }
        result.completeExceptionally(failure);
    }

    private void backOff() {
        dueNs = attemptEndedNs + backoffNs;
        backoffNs = Math.min(2 * backoffNs, MAX_PAUSE_NS);
    }

    @Override
    public String toString() {
        return origin;
    }
}
