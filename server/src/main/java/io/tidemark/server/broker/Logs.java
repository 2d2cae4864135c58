package io.tidemark.server.broker;

import io.tidemark.coordination.broker.PushReceiver;
import io.tidemark.coordination.broker.RestoreDetector;
import io.tidemark.core.config.BatchSizeLimit;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.server.metrics.LimitMeters;
import io.tidemark.server.restore.EpochCeiling;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loaded logs of a broker, and the detection of a ZooKeeper that was restored to a state older than theirs. */
final class Logs {
    private static final Logger LOG = LoggerFactory.getLogger(Logs.class);

    private final Storage storage;
    private final StorageLatch storageFailures;
    private final LogDirectories directories;
    private final PushReceiver pushes;
    private final RestoreDetector restores;
    private final EpochCeiling ceiling;

    /** Claims the directories for the cluster, and recovers their logs. */
    Logs(BrokerContext context, Storage storage, String clusterId) throws StartFailure {
        BrokerEnvironment environment = context.environment();
        this.storage = storage;
        storageFailures = environment.storageFailures();
        int format = context.metadata().view().format();
        storage.claim(clusterId, format);
        environment.storageHalt().guard(storage.epochFiles());
        directories = storage.load(context.observer());
        storage.raiseFormat(format);
        LimitMeters.register(environment.registry(), directories.limits());
        BatchSizeLimit.refusal(
                        "message.max.bytes", context.config().log().messages().maxBytes())
                .ifPresent(why -> LOG.warn("{}; larger batches are refused", why));
        pushes = new PushReceiver(environment.rules());
        ceiling = new EpochCeiling(context.config().brokerId(), storage.marks(), environment.rules());
        context.health().add(ceiling::findings);
        restores = new RestoreDetector(
                context.zooKeeper().session(),
                context.zooKeeper().loop(),
                new RestoreDetector.Local(
                        context.config().brokerId(),
                        ceiling.markAtStart(),
                        // In the background, where no push waits for the fsync.
                        mark -> environment.logScheduler().schedule(Duration.ZERO, () -> ceiling.store(mark)),
                        pushes::zooKeeperRestored),
                environment.rules());
    }

    Storage storage() {
        return storage;
    }

    LogDirectories directories() {
        return directories;
    }

    /** Decides which pushes may be applied; it accepts lower epochs after a restore. */
    PushReceiver pushes() {
        return pushes;
    }

    RestoreDetector restores() {
        return restores;
    }

    /** Makes the ceiling cover the update's roles. If no disk takes it the process halts, so that other brokers get them. */
    void coverEpochs(ClusterUpdate update) {
        try {
            ceiling.cover(update);
        } catch (KafkaStorageException e) {
            storageFailures.onStorageFailure(e);
            throw e;
        }
    }

    EpochCeiling ceiling() {
        return ceiling;
    }

    /** @param cleanly whether to flush the logs and mark them clean; halts the process if that fails */
    void close(boolean cleanly) {
        restores.stop();
        storage.marks().close();
        storage.flushers().close();
        try {
            if (cleanly) {
                directories.closeCleanly();
            } else {
                directories.closeAtOnce();
            }
        } catch (KafkaStorageException e) {
            storageFailures.onStorageFailure(e);
        }
    }
}
