package io.tidemark.server.oauth;

import com.nimbusds.jose.jwk.JWK;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.config.OAuthConfig;
import io.tidemark.model.Finding;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.health.HealthCheck;
import io.tidemark.text.internal.Escapes;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an issuer's public keys current, with one fetch at a time. The keys stay in use for as long as fetches fail, so that an outage
 * of the issuer locks nobody out who has a token. Thread-safe; no method waits.
 */
final class SigningKeys implements HealthCheck {
    /** Anybody can send a token with an unknown key, so this is the least time between the fetches that such tokens cause. */
    static final Duration MIN_PAUSE = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);
    private static final int MAX_TEXT_LENGTH = 400;
    private static final int MAX_DOUBLINGS = 30;

    private final OAuthConfig.Keys config;
    private final KeySource source;
    private final Executor fetcher;
    private final Scheduler scheduler;
    private final Clock clock;
    private volatile KeySet current = KeySet.NOT_FETCHED;

    // Guarded by this.
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private Cancellable timer = () -> {};
    private long begun;
    private long begunNs;
    private long dueNs;
    private int failures;

    /** @param fetcher may wait for the network */
    SigningKeys(OAuthConfig.Keys config, KeySource source, Executor fetcher, Scheduler scheduler, Clock clock) {
        this.config = config;
        this.source = source;
        this.fetcher = fetcher;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    void start(MeterRegistry registry) {
        Gauge.builder("tidemark.oauth.keys", () -> current.keys().size())
                .description("public keys of the issuer that are in use")
                .tag("url", url())
                .register(registry);
        Gauge.builder("tidemark.oauth.keys.failing", () -> current.problem().isEmpty() ? 0 : 1)
                .description("1 while the issuer's keys cannot be fetched")
                .tag("url", url())
                .register(registry);
        begin(1);
    }

    KeySet current() {
        return current;
    }

    /** The number of the next fetch to begin. Only that one is sure to bring a key that exists now. */
    synchronized long nextFetch() {
        return begun + 1;
    }

    /** Has the keys fetched soon, and runs {@code task} on any thread once a fetch has ended that came after {@code seen}. */
    Cancellable whenNewerThan(KeySet seen, Runnable task) {
        synchronized (this) {
            if (current.fetch() == seen.fetch()) {
                waiting.add(task);
                long soonNs = begunNs + MIN_PAUSE.toNanos();
                if (begun == current.fetch() && soonNs - dueNs < 0) {
                    plan(soonNs);
                }
                return () -> forget(task);
            }
        }
        task.run();
        return () -> {};
    }

    private synchronized void forget(Runnable task) {
        waiting.remove(task);
    }

    private void plan(long atNs) {
        long next = begun + 1;
        dueNs = atNs;
        timer.cancel();
        timer = scheduler.schedule(Duration.ofNanos(atNs - clock.monotonicNs()), () -> begin(next));
    }

    private void begin(long number) {
        synchronized (this) {
            if (number <= begun) {
                // Its timer was replaced too late.
                return;
            }
            begun = number;
            begunNs = clock.monotonicNs();
        }
        fetcher.execute(() -> adopt(fetch(number)));
    }

    private KeySet fetch(long number) {
        KeySet before = current;
        try {
            List<JWK> keys = KeySet.parse(source.read());
            boolean changed = !keys.equals(before.keys());
            if (changed || !before.isCurrent()) {
                LOG.info(
                        "fetched the keys {} from {}",
                        printable(keys.stream().map(JWK::getKeyID).toList()),
                        url());
            }
            return new KeySet(changed ? keys : before.keys(), number, "");
        } catch (IOException | ParseException | RuntimeException e) {
            KeySet failed = new KeySet(before.keys(), number, printable(e.getMessage() == null ? e : e.getMessage()));
            if (!failed.problem().equals(before.problem())) {
                LOG.warn(describe(failed));
            }
            return failed;
        }
    }

    private void adopt(KeySet fetched) {
        List<Runnable> woken;
        synchronized (this) {
            current = fetched;
            failures = fetched.isCurrent() ? 0 : Math.min(failures + 1, MAX_DOUBLINGS);
            long pauseMs = failures == 0
                    ? config.refresh().toMillis()
                    : Math.min(
                            config.firstBackoff().toMillis() << (failures - 1),
                            config.maxBackoff().toMillis());
            plan(clock.monotonicNs() + Duration.ofMillis(pauseMs).toNanos());
            woken = List.copyOf(waiting);
            waiting.clear();
        }
        woken.forEach(Runnable::run);
    }

    @Override
    public List<Finding> findings() {
        KeySet keys = current;
        return keys.problem().isEmpty()
                ? List.of()
                : List.of(new Finding(Finding.Kind.TOKEN_KEYS_UNAVAILABLE, "", describe(keys)));
    }

    private String describe(KeySet failed) {
        return "cannot fetch the token issuer's keys from " + url() + ": " + failed.problem() + "; "
                + (failed.keys().isEmpty()
                        ? "no token is accepted"
                        : "the earlier keys stay in use, but a restart would lose them")
                + "; check the issuer and sasl.oauthbearer.jwks.endpoint.url";
    }

    /** Without its query, which may hold an API key. */
    private String url() {
        return config.url().toString().replaceFirst("\\?.*", "");
    }

    private static String printable(Object text) {
        return Escapes.masked(text.toString(), MAX_TEXT_LENGTH);
    }
}
