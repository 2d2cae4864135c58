package io.tidemark.server.api;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Counts and times the requests of one rpc. Thread-safe. */
public final class RequestMeter {
    private static final Duration[] BUCKETS = {
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(20),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(200),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5),
        Duration.ofSeconds(30)
    };

    private final MeterRegistry registry;
    private final Clock clock;
    private final String rpc;
    private final Runnable onThrottled;
    private final Timer total;
    private volatile @Nullable Timer local;
    private volatile @Nullable Timer remote;
    private final Map<ErrorCode, Counter> requests = new ConcurrentHashMap<>();

    RequestMeter(MeterRegistry registry, Clock clock, String rpc, Runnable onThrottled) {
        this.onThrottled = onThrottled;
        this.registry = registry;
        this.clock = clock;
        this.rpc = rpc;
        this.total = phase("total");
        requests.put(ErrorCode.NONE, counter(ErrorCode.NONE));
    }

    public String rpc() {
        return rpc;
    }

    /** When a request begins, for {@link #answered}. */
    public long nowNs() {
        return clock.monotonicNs();
    }

    /** @param error the first error of the request's parts, or NONE */
    public void answered(long begunAtNs, ErrorCode error) {
        recordNs(total, clock.monotonicNs() - begunAtNs);
        requests.computeIfAbsent(error, this::counter).increment();
        if (error == ErrorCode.THROTTLED) {
            onThrottled.run();
        }
    }

    /**
     * What is done at once, on the transport's thread, is done: phase {@code local}.
     *
     * @return now, for {@link #waited}
     */
    public long handled(long begunAtNs) {
        Timer timer = local;
        if (timer == null) {
            timer = phase("local");
            local = timer;
        }
        long nowNs = clock.monotonicNs();
        recordNs(timer, nowNs - begunAtNs);
        return nowNs;
    }

    /** What a request waited for, other brokers above all, is there: phase {@code remote}. */
    public void waited(long handledAtNs) {
        Timer timer = remote;
        if (timer == null) {
            timer = phase("remote");
            remote = timer;
        }
        recordNs(timer, clock.monotonicNs() - handledAtNs);
    }

    private static void recordNs(Timer timer, long elapsedNs) {
        timer.record(Math.max(0, elapsedNs), TimeUnit.NANOSECONDS);
    }

    private Timer phase(String phase) {
        return Timer.builder("tidemark.request")
                .description("request latency, in total and by phase")
                .tag("rpc", rpc)
                .tag("phase", phase)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    private Counter counter(ErrorCode error) {
        return Counter.builder("tidemark.requests")
                .description("completed requests, by the first error of their parts")
                .tag("rpc", rpc)
                .tag("error", error.name())
                .register(registry);
    }
}
