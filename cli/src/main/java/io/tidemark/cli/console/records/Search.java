package io.tidemark.cli.console.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link Reading} in the background for as long as a page asks for it. Thread-safe. */
final class Search {
    /** Without a request for this time it stops reading, until the next one. */
    static final Duration IDLE_AFTER = Duration.ofSeconds(15);

    static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(Search.class);

    private final Query query;
    private final Supplier<Source> sources;
    private final Clock clock;
    private final Executor threads;

    /** Confined to the one task that is reading; while there is none, guarded by this. */
    private final Reading reading;

    // Guarded by this.
    private Findings findings = Findings.NONE;
    private @Nullable CommandFailure failure;
    private boolean isStopped;
    private boolean hasTask;
    private long askedAtNs;

    enum Phase {
        READING,
        RETRYING,
        STOPPED,
        DONE,
        FAILED
    }

    /** @param failure of the last step; null if it succeeded */
    record State(
            Query query,
            Phase phase,
            Findings findings,
            @Nullable CommandFailure failure) {}

    /** @param plan what the previous page has left; null for the first */
    Search(Query query, @Nullable Plan plan, Supplier<Source> sources, Clock clock, Executor threads) {
        this.query = query;
        this.reading = new Reading(query, plan);
        this.sources = sources;
        this.clock = clock;
        this.threads = threads;
    }

    /** Keeps it reading, or has it begin. */
    synchronized State ask() {
        askedAtNs = clock.monotonicNs();
        if (!hasTask && findings.isDone() && reading.restartIfRegistryIsBack()) {
            findings = reading.findings();
        }
        if (!hasTask && isUnderWay()) {
            hasTask = true;
            threads.execute(this::run);
        }
        return new State(query, phase(), findings, failure);
    }

    synchronized void stop() {
        isStopped = true;
        notifyAll();
    }

    /** It continues with the next {@link #ask}. */
    synchronized void resume() {
        isStopped = false;
    }

    synchronized boolean isUnderWay() {
        return phase() == Phase.READING || phase() == Phase.RETRYING;
    }

    /** Returns after this time, or when it is no longer under way. */
    synchronized void awaitEnd(Duration timeout) {
        long deadlineNs = clock.monotonicNs() + timeout.toNanos();
        try {
            while (isUnderWay() && deadlineNs - clock.monotonicNs() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - clock.monotonicNs());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Phase phase() {
        if (findings.isDone()) {
            return Phase.DONE;
        } else if (failure != null
                && failure.exitCode() != ExitCode.TIMED_OUT
                && failure.exitCode() != ExitCode.CANNOT_CONNECT) {
            return Phase.FAILED;
        } else if (isStopped) {
            return Phase.STOPPED;
        }
        return failure == null ? Phase.READING : Phase.RETRYING;
    }

    private synchronized boolean isWanted() {
        return isUnderWay() && clock.monotonicNs() - askedAtNs < IDLE_AFTER.toNanos();
    }

    private void run() {
        try {
            while (isWanted()) {
                read();
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.error("a search has failed", e);
            publish(new CommandFailure(
                    ExitCode.FAILED, "the search has failed: " + e, "report it, with the console's standard error"));
        } finally {
            endTask();
        }
    }

    /** Until a step fails. The next source is a new one, because this one may know only a broker that has failed. */
    private void read() {
        try (Source source = sources.get()) {
            while (isWanted()) {
                Duration pause = reading.step(source, this::isWanted);
                publish(null);
                awaitEnd(pause);
            }
        } catch (CommandFailure e) {
            publish(e);
            awaitEnd(RETRY_PAUSE);
        }
    }

    private synchronized void publish(@Nullable CommandFailure cause) {
        findings = reading.findings();
        failure = cause;
        notifyAll();
    }

    private synchronized void endTask() {
        hasTask = false;
    }
}
