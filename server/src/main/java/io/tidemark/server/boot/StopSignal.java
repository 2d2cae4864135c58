package io.tidemark.server.boot;

import io.tidemark.server.broker.ExitStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the broker on SIGTERM and SIGINT, and exits with the status of that stop instead of the JVM's 143 or 130. */
final class StopSignal {
    private static final Logger LOG = LoggerFactory.getLogger(StopSignal.class);

    private volatile @Nullable Broker broker;

    private StopSignal() {}

    /** From now on the JVM's shutdown counts as a request to stop: a process that fails must halt. */
    static StopSignal install() {
        StopSignal signal = new StopSignal();
        Runtime.getRuntime().addShutdownHook(new Thread(signal::stop, "tidemark-shutdown"));
        return signal;
    }

    void stops(Broker started) {
        broker = started;
    }

    private void stop() {
        Broker started = broker;
        if (started == null) {
            // A recovery may take an hour, and the next start repeats it.
            LOG.info("stop requested during startup");
            Runtime.getRuntime().halt(ExitStatus.STOPPED);
        } else {
            started.stop();
            Runtime.getRuntime().halt(started.stoppedCleanly() ? ExitStatus.STOPPED : ExitStatus.FAILED);
        }
    }
}
