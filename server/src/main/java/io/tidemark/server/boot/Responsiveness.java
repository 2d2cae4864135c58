package io.tidemark.server.boot;

import io.micrometer.core.instrument.Gauge;
import io.tidemark.coordination.controller.ControllerLoop;
import io.tidemark.coordination.controller.HealthMonitor;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.health.Vitals;
import io.tidemark.server.metadata.LedReplicas;
import io.tidemark.server.peer.GrpcPinger;
import io.tidemark.server.peer.PeerConnections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts and stops the watchdog and the health monitor, and shows what they find in readiness and metrics. */
final class Responsiveness {
    private final BrokerRuntime foundation;
    private final BrokerReadiness standing;
    private final int brokerId;
    private final Duration timeout;
    private final List<Runnable> stops = new ArrayList<>();
    private volatile int unresponsiveBrokers;

    Responsiveness(BrokerConfig config, BrokerRuntime foundation, BrokerReadiness standing) {
        this.foundation = foundation;
        this.standing = standing;
        this.brokerId = config.brokerId();
        this.timeout = config.unresponsiveTimeout();
        Gauge.builder("tidemark.unresponsive.brokers", () -> unresponsiveBrokers)
                .description("registered brokers that cannot serve, as this broker sees the cluster")
                .register(foundation.registry());
        Gauge.builder(
                        "tidemark.stalled",
                        () -> foundation.vitals().watchdog().stall().isPresent() ? 1 : 0)
                .description("1 while a thread or a log directory of this broker makes no progress")
                .register(foundation.registry());
    }

    /** The listeners are open. Does nothing if the timeout is zero. */
    void start(ControllerLoop controller, PeerConnections peers, ReplicationAssembly replicas) {
        if (timeout.isZero()) {
            return;
        }
        Vitals vitals = foundation.vitals();
        foundation.passes().loops().forEach(loop -> vitals.watch("clients-io or peers-io", loop));
        vitals.watch("tidemark-scheduler", task -> foundation.scheduler().schedule(Duration.ZERO, task));
        EventLoops.Loop checks = foundation.loops().open("tidemark-watchdog");
        EventLoops.Loop stepDowns = foundation.loops().open("step-down");
        GrpcPinger pinger = new GrpcPinger(peers);
        stops.addAll(List.of(checks::close, stepDowns::close, pinger::close));
        vitals.watchdog().start(checks, timeout, standing::stalled);
        controller.monitorHealth(new HealthMonitor.Setup(
                timeout, pinger, vitals.watchdog(), new LedReplicas(replicas, stepDowns), reasons -> {
                    unresponsiveBrokers = reasons.size();
                    standing.unresponsive(Optional.ofNullable(reasons.get(brokerId)));
                }));
    }

    void stop() {
        stops.forEach(Runnable::run);
    }
}
