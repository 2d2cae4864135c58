package io.tidemark.chaos.observe;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClusterView;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.Sample;
import io.tidemark.client.net.GrpcTransport;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Samples every broker, each from a thread of its own, so that one which hangs delays no other. Thread-safe. */
public final class Observer implements AutoCloseable {
    private static final long MIN_PERIOD_MS = 500;

    /** A long run is sampled less often instead of more than this. */
    private static final long MAX_SAMPLES_PER_BROKER = 10_000;

    private static final Duration LEVEL_LIMIT = Duration.ofSeconds(20);

    private final Recording recording;
    private final ClusterView view;
    private final GrpcTransport transport;
    private final AtomicInteger probing = new AtomicInteger();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<Consumer<Sample>> listeners = new ArrayList<>();
    private volatile long periodMs;
    private volatile boolean needsMetrics;

    /** The running process of a broker, with addresses that no fault strikes. */
    public record Target(long pid, Endpoint client, Endpoint http) {}

    private Observer(Recording recording) {
        this.recording = recording;
        this.transport = new GrpcTransport(
                new GrpcTransport.Settings(BrokerProbe.TIMEOUT, GrpcTransport.Settings.DEFAULT.maxMessageBytes()),
                recording.login(Account.MONITOR).tls().map(TlsContext::ofClient));
        this.view = new ClusterView(recording.info().workload());
        this.periodMs = Math.max(MIN_PERIOD_MS, recording.info().durationMs() / MAX_SAMPLES_PER_BROKER);
    }

    /**
     * Starts to sample the brokers with the ids 1 to {@code brokers}.
     *
     * @param targets the process of a broker now, empty while there is none; called on several threads
     */
    public static Observer start(Recording recording, int brokers, IntFunction<Optional<Target>> targets) {
        Observer observer = new Observer(recording);
        observer.probing.set(brokers);
        IntStream.rangeClosed(1, brokers).forEach(id -> {
            Thread thread = new Thread(() -> observer.watch(id, () -> targets.apply(id)), "chaos-observer-" + id);
            thread.setDaemon(true);
            thread.start();
        });
        return observer;
    }

    /** Waits until every partition has a leader and a full ISR; false if that takes longer than the run promises. */
    public boolean awaitRecovered() {
        return await(
                view::isInSyncSince,
                Duration.ofMillis(recording.info().promises().recoveryMs()));
    }

    /** Waits, after the load has ended, until all replicas know everything as committed; false after 20 s. */
    public boolean awaitLevel() {
        return await(view::isLevelSince, LEVEL_LIMIT);
    }

    /** Every sample from now on has metrics, so that the verdict sees the counters' final values. */
    public void sampleMetrics() {
        needsMetrics = true;
    }

    /** Waits until the samples taken from now on, oldest first, pass a test; false if they do not within the limit. */
    public synchronized boolean awaitSamples(Predicate<List<Sample>> test, Duration limit) {
        List<Sample> taken = new ArrayList<>();
        Consumer<Sample> listener = taken::add;
        listeners.add(listener);
        try {
            return await(
                    sinceNanos -> test.test(taken.stream()
                            .filter(sample -> sample.timeNanos() >= sinceNanos)
                            .toList()),
                    limit);
        } finally {
            listeners.remove(listener);
        }
    }

    /** No sample is recorded after this returns; the threads end within seconds. Idempotent. */
    @Override
    public synchronized void close() {
        closed.countDown();
    }

    private void watch(int id, Supplier<Optional<Target>> target) {
        try (BrokerProbe probe = new BrokerProbe(id, target, transport, recording.info())) {
            do {
                probe.sample(recording.nowNanos(), needsMetrics).ifPresent(this::add);
            } while (!closed.await(periodMs, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (probing.decrementAndGet() == 0) {
                transport.close();
            }
        }
    }

    private synchronized void add(Sample sample) {
        if (closed.getCount() > 0) {
            recording.sampled(sample);
            view.add(sample);
            listeners.forEach(listener -> listener.accept(sample));
            notifyAll();
        }
    }

    private synchronized boolean await(LongPredicate holdsSince, Duration limit) {
        long sinceNanos = recording.nowNanos();
        long usualPeriodMs = periodMs;
        periodMs = MIN_PERIOD_MS;
        try {
            while (!holdsSince.test(sinceNanos) && recording.nowNanos() - sinceNanos < limit.toNanos()) {
                wait(MIN_PERIOD_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        periodMs = usualPeriodMs;
        return holdsSince.test(sinceNanos);
    }
}
