package io.tidemark.sim;

import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.coordination.controller.HealthMonitor;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.server.metadata.LedReplicas;
import java.time.Duration;
import java.util.Locale;

/** The watchdog and the health monitor of one process. Stands for {@code server.boot.Responsiveness}. */
public final class ProcessHealth {
    private final ProcessThreads threads;
    private final StallWatchdog watchdog = new StallWatchdog();
    private boolean unresponsive;

    /** What can get stuck. */
    public enum Part {
        /** The thread that applies pushes. */
        COMMANDS("commands-"),
        /** The thread of the ZooKeeper session and the controller. */
        CONTROLLER("broker-"),
        /** Flushes never complete. Appends and reads go on, since a simulated task cannot block. */
        DISK("log-flusher-");

        private final String loopPrefix;

        Part(String loopPrefix) {
            this.loopPrefix = loopPrefix;
        }

        /** As plans write it. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    ProcessHealth(ProcessThreads threads) {
        this.threads = threads;
    }

    /** Starts the watchdog, and returns what the monitor is to be started with. */
    HealthMonitor.Setup start(Duration timeout, Pinger pinger, ReplicationAssembly replication) {
        for (Part part : Part.values()) {
            // Loops get stuck by name, so this one shares the fate of the part's own.
            watchdog.watchThread(part.text(), threads.open(part.loopPrefix + "heartbeat"), thread -> 0);
        }
        watchdog.start(threads, timeout, stall -> {});
        return new HealthMonitor.Setup(
                timeout,
                pinger,
                watchdog,
                new LedReplicas(replication, threads.open("step-down-" + threads.id())),
                reasons -> unresponsive = reasons.containsKey(threads.id()));
    }

    Pinger.Pong pong() {
        return watchdog.stall().isPresent() ? Pinger.Pong.STALLED : Pinger.Pong.OK;
    }

    /** Whether it knows that it cannot serve: {@code /readyz} of a real broker would fail. */
    public boolean isUnready() {
        return unresponsive || watchdog.stall().isPresent();
    }

    /** The part runs nothing until the returned task is run. */
    public Runnable hang(Part part) {
        return threads.hang(part.loopPrefix);
    }
}
