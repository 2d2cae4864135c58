package io.tidemark.server.boot;

import io.tidemark.core.config.AuditConfig;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.server.audit.AuditLog;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.health.HealthChecks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The audit log of this broker, if it has one. */
final class Auditing {
    private static final Logger LOG = LoggerFactory.getLogger(Auditing.class);
    /** The launcher sets it to the directory of the process's log files. */
    private static final String LOG_DIRECTORY = "tidemark.log.dir";

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(10);

    private final @Nullable AuditLog log;

    Auditing(BrokerConfig broker, BrokerRuntime runtime, HealthChecks health) throws StartFailure {
        AuditConfig config = broker.audit();
        Optional<Path> directory = config.directory()
                .or(() -> Optional.ofNullable(System.getProperty(LOG_DIRECTORY)).map(Path::of));
        if (!config.enabled() || directory.isEmpty()) {
            log = null;
            return;
        }
        log = new AuditLog(
                broker.brokerId(),
                directory.get(),
                config,
                runtime.loops().open("audit-log"),
                runtime.clock(),
                runtime.registry());
        health.add(log::findings);
        try {
            log.start();
        } catch (IOException e) {
            String problem = "cannot write the audit log in " + directory.get() + ": " + e;
            if (config.directory().isPresent()) {
                throw new StartFailure(ExitStatus.CONFIGURATION, problem + "; check audit.log.dir");
            }
            // A broker whose file asks for no audit log must still start after an upgrade.
            LOG.error(problem);
        }
    }

    AuditSink sink() {
        return log == null ? AuditSink.NONE : log;
    }

    /** Waits until all events so far are written. */
    void flush() {
        if (log == null) {
            return;
        }
        CountDownLatch written = new CountDownLatch(1);
        log.flush(written::countDown);
        try {
            if (!written.await(FLUSH_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                LOG.error("the audit log is not written after {} s", FLUSH_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
