package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** What this broker did as the controller that is worth counting. Thread-safe. */
public final class ControllerMeters {
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private final MeterRegistry registry;
    private final Timer elections;
    private final Map<Notice.Kind, Counter> notices = new EnumMap<>(Notice.Kind.class);
    private final Counter unclean;

    public ControllerMeters(MeterRegistry registry) {
        this.registry = registry;
        elections = Latencies.histogram(
                registry, "tidemark.controller.election", "time from deciding on new leaders until they are committed");
        for (Notice.Kind kind : Notice.Kind.values()) {
            notices.put(
                    kind,
                    Counter.builder("tidemark.controller.notices")
                            .description("notable controller events, by kind")
                            .tag("kind", kind.name())
                            .register(registry));
        }
        unclean = Counter.builder("tidemark.controller.unclean.elections")
                .description("elections of a leader that may lack acknowledged records")
                .register(registry);
    }

    /** Measures the wait on the controller's loop by one probe at a time, which costs its events nothing. Ends with the loop. */
    public static void probeQueue(MeterRegistry registry, Executor loop, Scheduler scheduler) {
        Timer waits = Latencies.histogram(
                registry, "tidemark.controller.event.queue", "time that an event waits for the controller's thread");
        scheduler.schedule(PROBE_INTERVAL, () -> {
            Timer.Sample queued = Timer.start(registry);
            loop.execute(() -> {
                queued.stop(waits);
                probeQueue(registry, loop, scheduler);
            });
        });
    }

    /** New leaders are decided; the answer is to be run when they are committed. */
    public Runnable electing() {
        Timer.Sample decided = Timer.start(registry);
        return () -> decided.stop(elections);
    }

    public void noticed(Notice notice) {
        Counter counter = notices.get(notice.kind());
        if (counter != null) {
            counter.increment();
        }
        if (notice.kind() == Notice.Kind.UNCLEAN_ELECTION) {
            unclean.increment();
        }
    }
}
