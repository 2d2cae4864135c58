package io.tidemark.tiering;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.internal.tier.RemoteTier;
import io.tidemark.replication.internal.tier.TierReader;
import io.tidemark.replication.internal.tier.TierTerm;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.space.DiskLevel;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.read.PartitionReader;
import io.tidemark.tiering.read.TierReaders;
import io.tidemark.tiering.write.TierWriter;
import io.tidemark.tiering.write.Writers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One term of a tiered replica: its reader, and a leader's writer. Made, ticked and closed on the tier's loop. */
final class TieredReplica implements RemoteTier {
    private final TierEnvironment environment;
    private final Partition partition;
    private final TierTerm term;
    private final @Nullable TierWriter writer;
    private final PartitionReader reader;
    private final RestartPoints restartPoints;

    /** Guarded by itself. */
    private final Shortcuts shortcuts;

    TieredReplica(
            TierEnvironment environment, Writers writers, TierReaders readers, Partition partition, TierTerm term) {
        this.environment = environment;
        this.partition = partition;
        this.term = term;
        TopicPartition name = partition.partition();
        TierKeys keys = new TierKeys(partition.topicId(), name.partition());
        Runnable wake = () -> environment.replicas().signals().tierLoaded(name);
        TierWriter own = term.isLeader() ? new TierWriter(writers, partition, term, keys, this::onManifest) : null;
        this.writer = own;
        this.reader = own == null ? readers.ofFollower(keys, wake) : readers.ofLeader(keys, own, wake);
        this.restartPoints = new RestartPoints(
                name,
                new TierObjects(environment.bucket().manifests(), keys),
                environment.failures(),
                environment.settings().tick());
        this.shortcuts = new Shortcuts(environment.settings().tick());
    }

    void start() {
        partition.tier().attach(term, this, environment.settings().sizes().catchUpBytes());
        environment.replicas().signals().tierLoaded(partition.partition());
        tick();
    }

    boolean isOver() {
        return partition.tier().term().filter(term::equals).isEmpty();
    }

    void tick() {
        Log log = partition.log();
        log.tiering().evictAtOnce(environment.disks().of(log.logDirectory()) != DiskLevel.OK);
        if (writer != null) {
            writer.tick();
        }
    }

    /** Of a leader. Thread-safe. */
    Optional<TierStatus> status() {
        return writer == null || isOver() ? Optional.empty() : Optional.of(writer.status());
    }

    /** What a leader wants the controller to record. */
    Optional<TierReport> report() {
        return writer == null ? Optional.empty() : writer.report();
    }

    void close() {
        reader.close();
        if (writer != null) {
            writer.close();
        }
    }

    @Override
    public TierReader reader() {
        return reader;
    }

    @Override
    public boolean isStoreUp() {
        return environment.isStoreUp().getAsBoolean();
    }

    @Override
    public boolean allowsShortcut(long followerEnd) {
        synchronized (shortcuts) {
            return isStoreUp()
                    && (shortcuts.allows(followerEnd, environment.clock().monotonicNs())
                            || !environment.rules().keeps(SafetyRule.FOLLOWER_COPIES_WITHOUT_STORE));
        }
    }

    @Override
    public Optional<RestartPoint> takeRestartPoint(long tierEnd, @Nullable RestartPoint sent) {
        if (sent != null && !environment.rules().keeps(SafetyRule.RESTART_ASKS_THE_STORE)) {
            return Optional.of(sent);
        }
        return restartPoints.take(tierEnd, sent, environment.clock().monotonicNs());
    }

    @Override
    public Optional<RestartPoint> confirmedEnd() {
        return writer == null ? Optional.empty() : writer.confirmedEnd();
    }

    private void onManifest() {
        reader.onManifest();
    }
}
