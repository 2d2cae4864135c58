package io.tidemark.bench.probe;

import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * One {@link Failover} of real processes.
 *
 * @param kind the name of a {@link Failover.Case}
 * @param pids by broker
 * @param sparedUntilMs by broker, the Unix time before which it is not killed
 */
public record Kill(
        String topic,
        String kind,
        int replicas,
        int windowSeconds,
        Map<Integer, Long> pids,
        Map<Integer, Long> sparedUntilMs) {
    private static final int RECORD_BYTES = 1024;

    /** @param measuredMs negative if no record was acknowledged in time */
    public record Result(int victim, long killedAtMs, double measuredMs, int failedTries) {}

    Result run(ProbeTarget target, Clock clock) throws ExecutionException, InterruptedException, TimeoutException {
        AtomicLong killedAtMs = new AtomicLong();
        IntConsumer kill = broker -> {
            killedAtMs.set(clock.wallMs());
            if (!Optional.ofNullable(pids.get(broker))
                    .flatMap(ProcessHandle::of)
                    .map(ProcessHandle::destroyForcibly)
                    .orElse(false)) {
                throw new IllegalStateException("cannot kill broker " + broker + ": it is not running");
            }
        };
        byte[] value = Payloads.of(RECORD_BYTES).getFirst();
        Failover.Outcome outcome = new Failover(target, clock, kill, sparedUntilMs, value, LockSupport::parkNanos)
                .run(Failover.Case.valueOf(kind), topic, replicas, Duration.ofSeconds(windowSeconds));
        return new Result(outcome.victim(), killedAtMs.get(), outcome.measuredNs() / 1e6, outcome.failedTries());
    }
}
