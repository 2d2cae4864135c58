package io.tidemark.server.broker;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.io.OutOfDescriptorsException;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.runtime.StorageLatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process after a storage failure. It removes the broker-epoch files, so that the next process cannot claim that its logs are
 * intact, notifies the controller, and halts with status 3. Nothing is closed in order, since that could acknowledge a write. Thread-safe.
 */
public final class StorageHalt {
    private static final Logger LOG = LoggerFactory.getLogger(StorageHalt.class);
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofMillis(200);

    private final ProcessExit exit;
    private final StorageLatch latch = new StorageLatch(this::halt);
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile List<BrokerEpochFile> epochFiles = List.of();
    private volatile BooleanSupplier announce = () -> false;

    public StorageHalt(ProcessExit exit) {
        this.exit = exit;
    }

    /** Where failures are reported; it stops acknowledgements before the halt begins. */
    StorageLatch latch() {
        return latch;
    }

    /** The files that must not survive a failure. */
    void guard(List<BrokerEpochFile> files) {
        epochFiles = List.copyOf(files);
    }

    /** Sets how the controller is notified: {@link Transport.Listening#announceStorageFailure}. */
    void announceBy(BooleanSupplier send) {
        announce = send;
    }

    private void halt(KafkaStorageException failure) {
        if (failed.getAndSet(true)) {
            return;
        }
        if (OutOfDescriptorsException.isCauseOf(failure)) {
            // As after a kill: the logs are sound, so the next process may still prove that they are.
            LOG.error("out of file descriptors: the broker halts", failure);
            exit.halt(ExitStatus.FAILED, "out of file descriptors; halting with status " + ExitStatus.FAILED);
            return;
        }
        LOG.error("storage failure: the broker halts", failure);
        epochFiles.forEach(BrokerEpochFile::removeAfterFailure);
        exit.haltAfter(
                announce,
                ANNOUNCE_TIMEOUT,
                ExitStatus.STORAGE_FAILURE,
                failure.getMessage() + "; halting with status " + ExitStatus.STORAGE_FAILURE);
    }
}
