package io.tidemark.replication;

import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.config.KeepEverything;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.LogRegistry;
import io.tidemark.core.runtime.Invariant.InvariantBrokenException;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.runtime.StorageFailureHandler;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.CleanupPause;
import io.tidemark.model.internal.Exclusion;
import io.tidemark.model.internal.FollowerTimings;
import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.model.internal.LogHistory;
import io.tidemark.replication.internal.CommitFiles;
import io.tidemark.replication.internal.LeadershipChecks;
import io.tidemark.replication.internal.SlowFollowers;
import io.tidemark.replication.partition.Advance;
import io.tidemark.replication.partition.Became;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.replication.throttle.PushedThrottle;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives this broker's replicas the roles that the controller decides (the push contract), and runs what is
 * periodic about them.
 *
 * <p>Nothing here removes data but a topic's deletion, a state that tells this broker to delete its copy, or an operator's
 * {@link #removeStrays}, all by topic id: a replica that a full update does not name stops, and its log
 * is reported as stray. A storage failure in one partition goes to the {@link StorageFailureHandler}; the update goes on
 * with the others.
 *
 * <p>{@link #startup}, {@link #apply}, {@link #describeStrays}, {@link #removeStrays} and {@link #shutdown} are called one at a
 * time; everything else is thread-safe. No lock
 * is held around calls to others.
 */
public final class ReplicaManager {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaManager.class);

    private final LocalBroker local;
    private final ReplicaSettings settings;
    private final Storage storage;
    private final Collaborators others;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Following following;
    private final StrayLogs strays;
    private final List<Cancellable> timers = new ArrayList<>();
    private final AtomicLong retiredCuts = new AtomicLong();
    private volatile Consumer<Partition> roleListener = partition -> {};
    private volatile Optional<InheritedCommits> commits = Optional.empty();
    private volatile Optional<LeadershipChecks> leaderships = Optional.empty();
    private int controllerId = -1;
    private List<Follower> registered = List.of();

    /** This broker; {@code epoch} is that of its present registration, a plain read. */
    public record LocalBroker(int id, LongSupplier epoch) {}

    /**
     * What keeps the data.
     *
     * @param configs a log's settings from its topic's overrides
     * @param checkpointInterval between two checkpoints of the high watermarks ({@code
     *     replica.high.watermark.checkpoint.interval.ms})
     */
    public record Storage(
            LogRegistry logs,
            Function<SortedMap<String, String>, LogConfig> configs,
            HighWatermarkCheckpointer checkpoints,
            Duration checkpointInterval,
            StorageFailureHandler failures) {}

    /** Who shares the replicas, and who is told of their changes. */
    public record Collaborators(
            PartitionTable partitions,
            FollowerAssignments assignments,
            Signals signals,
            IsrProposals proposals,
            DamageReports damages,
            LiveBrokers live,
            PushedThrottle throttle) {}

    /** Which log a recovery election asks about. */
    public record LogEndQuery(TopicId topicId, TopicPartition partition) {}

    /**
     * How far a log goes.
     *
     * @param present whether there is a log of that topic id
     * @param lastEpoch epoch of its last batch, or -1
     * @param endOffset its log end offset, 0 if absent
     */
    public record LogEndAnswer(TopicPartition partition, boolean present, int lastEpoch, long endOffset) {}

    public ReplicaManager(
            LocalBroker local,
            ReplicaSettings settings,
            Storage storage,
            Collaborators others,
            Scheduler scheduler,
            Clock clock) {
        this.local = local;
        this.settings = settings.sharing(new SlowFollowers(clock::monotonicNs));
        this.storage = storage;
        this.others = others;
        this.scheduler = scheduler;
        this.clock = clock;
        this.following = new Following(others.assignments());
        this.strays = new StrayLogs(storage.logs(), others.partitions(), this::history);
    }

    /** The listener hears of each replica whose role may have changed, with no lock held. Not part of the API. */
    public void listenToRoles(Consumer<Partition> listener) {
        roleListener = roleListener.andThen(listener);
    }

    /** Where leaders record that they commit older batches. To be called before the first update. Not part of the API. */
    public void recordCommitsIn(CommitFiles files, Scheduler background) {
        if (settings.rules().keeps(SafetyRule.INHERITED_COMMIT_IS_RECORDED)) {
            commits = Optional.of(
                    new InheritedCommits(files, storage, background, leader -> signal(leader, leader.onLocalForced())));
        }
    }

    /** Where leaders confirm that they lead before they reject a position. To be called before {@link #startup}. Not part of the API. */
    public void confirmLeadershipsIn(LeadershipChecks.Store store) {
        // A woken fetch reads its logs, which the store's thread must not wait for.
        leaderships = Optional.of(new LeadershipChecks(
                store,
                clock,
                name -> scheduler.schedule(Duration.ZERO, () -> others.signals().leadershipConfirmed(name))));
    }

    /** The samples of this broker's leaders. Not part of the API. */
    public FollowerTimings followerTimings() {
        return settings.slow();
    }

    /** Reads the checkpoints, then starts what is periodic. To be called once, before the first update. */
    public void startup() {
        storage.checkpoints().load();
        storage.checkpoints().lowerToEnds(storage.logs().logs());
        timers.add(scheduler.scheduleEvery(storage.checkpointInterval(), this::checkpointHighWatermarks));
        timers.add(scheduler.scheduleEvery(settings.replicaLagTimeMax().dividedBy(2), this::checkReplicas));
    }

    /**
     * Stops all replicas and checkpoints their high watermarks. The fetchers have been stopped before, or are told to
     * forget everything here; the logs are closed afterwards, by their owner.
     */
    public void shutdown() {
        timers.forEach(Cancellable::cancel);
        timers.clear();
        others.proposals().close();
        commits.ifPresent(InheritedCommits::close);
        for (Partition partition : partitions()) {
            guarded(partition.partition(), () -> stop(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
        checkpointHighWatermarks();
    }

    /** The replica of the partition, if this broker has one. */
    public Optional<Partition> find(TopicPartition partition) {
        return others.partitions().find(partition);
    }

    /** All replicas, ordered by partition. */
    public List<Partition> partitions() {
        return others.partitions().all();
    }

    /** Loaded logs that the cluster does not place here; their data is kept. Ordered. */
    public List<TopicPartition> strays() {
        return strays.unassigned();
    }

    /** How many {@link #strays} and directories that were set aside there are. */
    public int strayCount() {
        return strays.count();
    }

    /** Those logs and directories; empty until a full update has said what is assigned here. May read the disk. */
    public Optional<BrokerStrays> describeStrays() {
        return strays.areKnown()
                ? Optional.of(new BrokerStrays(local.id(), local.epoch().getAsLong(), strays.describe()))
                : Optional.empty();
    }

    /** Deletes those of the replicas that are still stray. */
    public void removeStrays(List<StrayReplica> chosen) {
        SortedMap<String, Optional<TopicId>> byPath = new TreeMap<>();
        chosen.forEach(stray -> byPath.put(stray.path(), stray.topicId()));
        BiPredicate<TopicId, Path> isChosen = (id, path) -> Optional.of(id).equals(byPath.get(path.toString()));
        LOG.info("removing stray replicas at an operator's request: {}", byPath.keySet());
        deleteLogs(log -> strays.find(log.partition()).isPresent()
                && isChosen.test(
                        log.topicId(),
                        log.logDirectory().resolve(log.partition().toString())));
        deleteSetAside(isChosen);
    }

    /** Truncations below a high watermark so far: none unless elections were unclean or recoveries. */
    public long belowHighWatermarkCuts() {
        long live = partitions().stream()
                .mapToLong(Partition::belowHighWatermarkCuts)
                .sum();
        return live + retiredCuts.get();
    }

    /** Takes over what the controller pushed. The push's order and epochs were checked by the caller. */
    public void apply(ClusterUpdate update) {
        others.throttle().apply(update, clock.monotonicNs());
        boolean exclusionChanged = settings.slow().exclude(Exclusion.of(update.excluded(), update.brokers()));
        delete(update.deletedTopics());
        SortedSet<TopicPartition> named = new TreeSet<>();
        for (TopicState topic : update.topics()) {
            LogConfig config = configOf(topic, update.policy());
            topic.partitions().values().stream()
                    .filter(state -> state.isReplica(local.id()))
                    .forEach(state -> guarded(state.partition(), () -> claim(state, config)));
            createLogs(topic, config);
            for (PartitionState state : topic.partitions().values()) {
                if (state.isReplica(local.id())) {
                    named.add(state.partition());
                }
                guarded(state.partition(), () -> take(state, config));
                if (state.movement().deleting().contains(local.id())) {
                    deleteCopy(state);
                } else if (!state.isReplica(local.id()) && !hasRole(state.partition())) {
                    storage.logs().find(state.partition()).ifPresent(this::keepAsStray);
                }
            }
        }
        if (update.full()) {
            stopUnnamed(named);
        }
        if (!settings.rules().keeps(SafetyRule.ABSENCE_DELETES_NOTHING)) {
            deleteLogs(log -> !named.contains(log.partition()));
        }
        following.connect(update.brokers());
        releaseGone(update);
        if (exclusionChanged) {
            partitions().forEach(each -> signal(each, each.checkIsr(clock.monotonicNs())));
        }
        others.live().are(new TreeSet<>(update.brokers().keySet()));
        if (controllerId != update.controllerId()) {
            controllerId = update.controllerId();
            others.proposals().onNewController();
        }
    }

    /** A log was found to be damaged: the controller is told at once. */
    public void onDamage(TopicPartition name) {
        find(name).ifPresent(others.damages()::check);
    }

    /** How far the logs go that a recovery election asks about, whatever roles they have. */
    public List<LogEndAnswer> logEnds(List<LogEndQuery> queries) {
        return queries.stream().map(this::logEnd).toList();
    }

    /** What this broker knows of a partition's commits, with or without a log of it. Not part of the API. */
    public LogHistory history(LogEndQuery query) {
        TopicPartition name = query.partition();
        Optional<InheritedCommit> commit = commits.flatMap(all -> all.find(query.topicId(), name));
        return storage.logs()
                .find(name)
                .filter(log -> log.topicId().equals(query.topicId()))
                .map(log -> LogHistories.of(log, highWatermark(log), commit))
                .orElseGet(() -> LogHistories.absent(commit));
    }

    private long highWatermark(Log log) {
        return find(log.partition())
                .map(replica -> replica.view().highWatermark())
                .orElseGet(() -> storage.checkpoints().read(log.logDirectory(), log.partition()));
    }

    /** Writes the high watermarks of all replicas, carrying forward those of logs without one. */
    void checkpointHighWatermarks() {
        try {
            storage.checkpoints().write(this::partitions);
        } catch (KafkaStorageException e) {
            storage.failures().onStorageFailure(e);
        }
    }

    /** In-sync sets, and damages: what a read stumbled on, and what the controller could not free before. */
    private void checkReplicas() {
        for (Partition partition : partitions()) {
            others.damages().check(partition);
            signal(partition, partition.checkIsr(clock.monotonicNs()));
        }
    }

    /** Leaders hear of each registration that has ended since the last update. */
    private void releaseGone(ClusterUpdate update) {
        List<Follower> gone = new ArrayList<>(registered);
        registered = update.brokers().values().stream()
                .map(broker -> new Follower(broker.id(), broker.brokerEpoch()))
                .toList();
        others.signals().brokersAre(registered);
        gone.removeAll(registered);
        for (Follower follower : gone) {
            partitions().forEach(each -> signal(each, each.onFollowerGone(follower, clock.monotonicNs())));
        }
    }

    private void signal(Partition partition, Advance advance) {
        if (advance.moved()) {
            others.signals().advanced(partition.partition(), advance);
        }
    }

    private LogEndAnswer logEnd(LogEndQuery query) {
        Optional<LogEnd> end = storage.logs()
                .find(query.partition())
                .filter(log -> log.topicId().equals(query.topicId()))
                .map(Log::end);
        return end.map(at -> new LogEndAnswer(query.partition(), true, at.lastEpoch(), at.offset()))
                .orElseGet(() -> new LogEndAnswer(query.partition(), false, -1, 0));
    }

    /**
     * Decides what becomes of a stray copy of a partition that is assigned here. An adopted partition continues it. A partition that
     * is new, or a replica that is being added, may have another history under the same leader epochs, which a fetch would not detect
     * or would truncate: the copy is set aside, and the replica starts empty.
     */
    private void claim(PartitionState state, LogConfig config) {
        TopicPartition name = state.partition();
        Optional<Log> stray = strays.find(name).filter(log -> log.topicId().equals(state.topicId()));
        strays.remove(name);
        boolean startsEmpty = state.partitionEpoch() == 0 || state.isCatchingUp(local.id());
        if (stray.isPresent()) {
            boolean isResumed = find(name).flatMap(Partition::state).equals(Optional.of(state));
            boolean isAhead =
                    state.hasLeader() && state.leaderEpoch() < stray.get().end().lastEpoch();
            if (!isResumed && (startsEmpty || isAhead)) {
                vacate(name);
                storage.logs().supersede(name);
            }
        } else if (!startsEmpty && storage.logs().canRestore(name, state.topicId())) {
            vacate(name);
            storage.logs().restore(name, state.topicId(), config);
        }
    }

    /** Drops what is known under the partition's name, before another log takes it. */
    private void vacate(TopicPartition name) {
        find(name).ifPresent(partition -> retire(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        storage.checkpoints().forget(List.of(name));
    }

    private boolean hasRole(TopicPartition name) {
        return find(name)
                .filter(partition -> partition.view().role() != PartitionView.Role.NONE)
                .isPresent();
    }

    /** All partitions of a topic are mirrors or none is, and the update that changes that names them all. */
    private LogConfig configOf(TopicState topic, BrokerPolicy policy) {
        LogConfig config = storage.configs().apply(topic.configs());
        if (CleanupPause.isIn(policy) && !TopicNames.isInternal(topic.name())) {
            // The cleanup policy stays, since it also says whether the log may have gaps.
            return config.withoutRetention()
                    .with(config.compaction().withLags(CompactionConfig.FOREVER, CompactionConfig.FOREVER));
        }
        return topic.partitions().values().stream()
                        .anyMatch(state -> state.mirror().isMirror())
                ? config.withoutRetention()
                : config;
    }

    private void keepAsStray(Log log) {
        strays.add(log, storage.configs().apply(KeepEverything.overrides()));
    }

    /** Several new logs are cheaper together than each by {@link #open}. */
    private void createLogs(TopicState topic, LogConfig config) {
        List<TopicPartition> missing = topic.partitions().values().stream()
                .filter(state -> state.isReplica(local.id()))
                .map(PartitionState::partition)
                .filter(name -> storage.logs().find(name).isEmpty())
                .toList();
        if (missing.size() > 1) {
            guarded(missing.getFirst(), () -> {
                storage.checkpoints().forget(missing);
                storage.logs().createAll(missing, topic.id(), config);
            });
        }
    }

    private void take(PartitionState state, LogConfig config) {
        TopicPartition name = state.partition();
        Optional<Partition> replica = find(name);
        if (replica.isPresent() && !replica.get().topicId().equals(state.topicId())) {
            // Created again under its old name while this broker was away: the old data is set aside, not deleted.
            retire(replica.get(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            replica = Optional.empty();
        }
        if (replica.isEmpty() && !state.isReplica(local.id())) {
            return;
        }
        replica.ifPresent(known -> known.log().reconfigure(config));
        Partition partition = replica.orElseGet(() -> open(state, config));
        act(partition, partition.become(state, clock.monotonicNs()));
    }

    private Partition open(PartitionState state, LogConfig config) {
        TopicPartition name = state.partition();
        boolean isLoaded = storage.logs()
                .find(name)
                .filter(log -> log.topicId().equals(state.topicId()))
                .isPresent();
        if (!isLoaded) {
            storage.checkpoints().forget(List.of(name));
        }
        Log log = storage.logs().open(name, state.topicId(), config);
        long highWatermark = storage.checkpoints().read(log.logDirectory(), name);
        Partition partition = new Partition(
                log,
                local.id(),
                local.epoch(),
                settings,
                highWatermark,
                () -> storage.checkpoints().write(this::partitions));
        partition.consumerReads().listenToDamage(() -> onDamage(name));
        leaderships.ifPresent(partition.consumerReads()::confirmLeadershipBy);
        commits.ifPresent(all -> all.serve(partition));
        others.partitions().put(partition);
        return partition;
    }

    private void act(Partition partition, Became became) {
        if (became.roleEnded()) {
            following.end(partition.partition());
            others.signals().ended(partition.partition(), ErrorCode.NOT_LEADER_OR_FOLLOWER);
            roleListener.accept(partition);
        } else if (became.change() == Became.Change.UPDATED) {
            others.signals().followersMoved(partition.partition());
        }
        if (became.change() == Became.Change.FOLLOWER) {
            following.begin(partition);
        }
        signal(partition, became.advance());
        if (became.change() != Became.Change.STALE) {
            others.damages().check(partition);
        }
    }

    private void stopUnnamed(SortedSet<TopicPartition> named) {
        for (Partition partition : partitions()) {
            if (!named.contains(partition.partition())) {
                guarded(partition.partition(), () -> stop(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER));
            }
        }
        storage.logs().logs().stream()
                .filter(log -> !named.contains(log.partition()))
                .forEach(this::keepAsStray);
        strays.onFullUpdate();
        if (!strays().isEmpty()) {
            LOG.warn("stray logs, not assigned to this broker, are kept but not served: {}", strays());
        }
    }

    private void delete(List<ClusterUpdate.DeletedTopic> topics) {
        if (!topics.isEmpty()) {
            SortedSet<TopicId> ids = new TreeSet<>();
            topics.forEach(topic -> ids.add(topic.id()));
            deleteLogs(log -> ids.contains(log.topicId()));
            deleteSetAside((id, path) -> ids.contains(id));
        }
    }

    private void deleteSetAside(BiPredicate<TopicId, Path> doomed) {
        try {
            storage.logs().deleteSetAside(doomed);
        } catch (KafkaStorageException e) {
            storage.failures().onStorageFailure(e);
        }
    }

    private void deleteLogs(Predicate<Log> doomed) {
        partitions().stream()
                .filter(partition -> doomed.test(partition.log()))
                .forEach(partition -> retire(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        List<Log> logs = storage.logs().logs().stream().filter(doomed).toList();
        logs.forEach(log -> strays.remove(log.partition()));
        try {
            storage.logs().deleteAll(logs);
            storage.checkpoints().forget(logs.stream().map(Log::partition).toList());
        } catch (KafkaStorageException e) {
            storage.failures().onStorageFailure(e);
        }
    }

    /** A reassignment took the replica away. One that knows a later state, in which it is added again, stays. */
    private void deleteCopy(PartitionState state) {
        Optional<Partition> replica = find(state.partition());
        if (replica.flatMap(Partition::state)
                .filter(known -> known.partitionEpoch() > state.partitionEpoch())
                .isEmpty()) {
            replica.ifPresent(partition -> retire(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER));
            deleteLog(state.partition(), state.topicId());
        }
    }

    private void deleteLog(TopicPartition name, TopicId topicId) {
        guarded(name, () -> {
            if (storage.logs().delete(name, topicId)) {
                strays.remove(name);
                storage.checkpoints().forget(List.of(name));
            }
        });
    }

    /** Ends a replica for good; its log is not touched. */
    private void retire(Partition partition, ErrorCode error) {
        stop(partition, error);
        others.partitions().remove(partition.partition());
        retiredCuts.addAndGet(partition.belowHighWatermarkCuts());
    }

    private void stop(Partition partition, ErrorCode error) {
        following.end(partition.partition());
        partition.stop(error);
        others.signals().ended(partition.partition(), error);
        roleListener.accept(partition);
    }

    /**
     * A storage failure is the process's, which hears of it before anybody is answered; should it go on, the partition is out
     * of the game. One that cannot take what was decided for another reason stops alone: those behind it are not to blame.
     */
    private void guarded(TopicPartition name, Runnable step) {
        try {
            step.run();
        } catch (KafkaStorageException e) {
            storage.failures().onStorageFailure(e);
            LOG.error("storage failure in {}", name, e);
            find(name).ifPresent(partition -> stop(partition, ErrorCode.KAFKA_STORAGE_ERROR));
        } catch (InvariantBrokenException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.error("stopping replica {}: cannot apply the controller's state", name, e);
            find(name).ifPresent(partition -> stop(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }
    }
}
