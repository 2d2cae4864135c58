package io.tidemark.server.broker;

import io.micrometer.core.instrument.Gauge;
import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.coordination.controller.ControllerLoop;
import io.tidemark.coordination.controller.HealthMonitor;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.FlushMode;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.metadata.LedReplicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs the stall watchdog and the cluster's health monitor, and shows their findings in readiness and metrics. */
public final class HealthWatchdog {
    private static final String FLUSHERS = "log-flusher-";

    private final BrokerConfig config;
    private final BrokerEnvironment environment;
    private final BrokerReadiness readiness;
    private volatile Set<Integer> unresponsiveBrokers = Collections.emptySet();

    HealthWatchdog(BrokerContext context, BrokerReadiness readiness) {
        this.config = context.config();
        this.environment = context.environment();
        this.readiness = readiness;
        Gauge.builder("tidemark.unresponsive.brokers", () -> unresponsiveBrokers.size())
                .description("registered brokers that cannot serve, as this broker sees the cluster")
                .register(environment.registry());
        Gauge.builder("tidemark.stalled", () -> environment.watchdog().stall().isPresent() ? 1 : 0)
                .description("1 while a thread or a log directory of this broker makes no progress")
                .register(environment.registry());
    }

    /** Name prefixes of the loops without which a broker cannot serve. Requests wait for a flusher in sync mode only. */
    public static List<String> vitalLoops(BrokerConfig config) {
        List<String> names = new ArrayList<>(
                List.of(BrokerContext.ZOOKEEPER_LOOP, ControllerCommands.LOOP, DiskIo.COLD_LOOPS, DiskIo.SLOW_LOOPS));
        if (config.log().flush().mode() == FlushMode.SYNC) {
            names.add(FLUSHERS);
        }
        return names;
    }

    /** Whether acknowledgements wait on that loop, so that the silence timeout applies to it. */
    public static boolean isUrgent(String loop, BrokerConfig config) {
        return loop.startsWith(FLUSHERS)
                ? config.log().flush().mode() == FlushMode.SYNC
                : loop.startsWith(DiskIo.SLOW_LOOPS) && loop.contains("-appends-");
    }

    /** As this broker sees the cluster. Thread-safe. */
    Set<Integer> unresponsiveBrokers() {
        return unresponsiveBrokers;
    }

    /** Returns the task that stops it. Starts nothing if {@code broker.unresponsive.timeout.ms} is zero. */
    Runnable start(ControllerLoop controller, Pinger pinger, ReplicationAssembly replicas) {
        Duration timeout = environment.unresponsiveTimeout();
        if (timeout.isZero()) {
            return () -> {};
        }
        StallWatchdog watchdog = environment.watchdog();
        EventLoops.Loop checks = environment.loops().open("tidemark-watchdog");
        EventLoops.Loop stepDowns = environment.loops().open("step-down");
        watchdog.start(checks, timeout, readiness::stalled);
        controller.monitorFollowers(replicas.replicas().followerTimings());
        controller.monitorHealth(new HealthMonitor.Setup(
                timeout, pinger, watchdog, new LedReplicas(replicas, stepDowns), reasons -> {
                    unresponsiveBrokers = reasons.keySet();
                    readiness.unresponsive(Optional.ofNullable(reasons.get(config.brokerId())));
                }));
        return () -> {
            checks.close();
            stepDowns.close();
        };
    }
}
