package io.tidemark.server.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.runtime.Clock;
import io.tidemark.server.audit.Auditor;
import io.tidemark.text.internal.Escapes;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts every refusal of one listener and logs at most one a second, so that nobody fills the log by knocking. Thread-safe. */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long PAUSE_NS = Duration.ofSeconds(1).toNanos();
    private static final int LONGEST_TEXT = 400;

    private final String listener;
    private final Clock clock;
    private final Auditor auditor;
    private final Counter unauthenticated;
    private final Counter unauthorized;
    private final AtomicLong nextLineNs;

    /** Without an audit log. */
    public Refusals(String listener, MeterRegistry registry, Clock clock) {
        this(listener, registry, clock, Auditor.NONE);
    }

    /** @param listener its name in logs and metrics */
    public Refusals(String listener, MeterRegistry registry, Clock clock, Auditor auditor) {
        this.auditor = auditor;
        this.listener = listener;
        this.clock = clock;
        this.unauthenticated = counter(registry, "authentication");
        this.unauthorized = counter(registry, "authorization");
        this.nextLineNs = new AtomicLong(clock.monotonicNs());
    }

    private Counter counter(MeterRegistry registry, String reason) {
        return Counter.builder("tidemark.security.refusals")
                .description("refused connections and requests")
                .tags("listener", listener, "reason", reason)
                .register(registry);
    }

    /** The audit log of this listener. */
    public Auditor auditor() {
        return auditor;
    }

    /** A client whose address is not known could not prove who it is. */
    public void unauthenticated(String why) {
        unauthenticated.increment();
        auditor.unauthenticated(why);
        log(why);
    }

    /**
     * A client could not prove who it is.
     *
     * @param client its connection, for the broker's log
     * @param host its IP address
     */
    public void unauthenticated(String client, String host, String clientId, String why) {
        unauthenticated.increment();
        auditor.of("", "", host, clientId).unauthenticated(why);
        log(client + ": " + why);
    }

    /** A request was refused. Its caller writes the audit log. */
    public void unauthorized(String why) {
        unauthorized.increment();
        log(why);
    }

    private void log(String why) {
        long nowNs = clock.monotonicNs();
        long dueNs = nextLineNs.get();
        if (nowNs - dueNs >= 0 && nextLineNs.compareAndSet(dueNs, nowNs + PAUSE_NS)) {
            LOG.warn("refused at the listener for {}: {}", listener, Escapes.masked(why, LONGEST_TEXT));
        }
    }
}
