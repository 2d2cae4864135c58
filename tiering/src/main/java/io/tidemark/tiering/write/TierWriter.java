package io.tidemark.tiering.write;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.Signals;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.internal.tier.TierTerm;
import io.tidemark.replication.internal.tier.TierTrust;
import io.tidemark.replication.partition.Advance;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.partition.TierEvents;
import io.tidemark.replication.space.DiskLevel;
import io.tidemark.tiering.TierEnvironment;
import io.tidemark.tiering.TierStatus;
import io.tidemark.tiering.TierStatus.State;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.read.ManifestSource;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.write.Committer.Commit;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One leadership's writer: the shell that opens the tier, carries out {@link CommitPlan}s and tells the replica what is confirmed.
 * {@link #status} and the methods of {@link ManifestSource} are thread-safe.
 */
public final class TierWriter implements ManifestSource {
    private static final Logger LOG = LoggerFactory.getLogger(TierWriter.class);

    /** While objects are missing, the bucket is searched for them again after so many ticks. */
    private static final int INVENTORY_TICKS = 120;

    private final Writers writers;
    private final TierEnvironment environment;
    private final Partition partition;
    private final TierTerm term;
    private final TierKeys keys;
    private final Runnable onManifest;
    private final Committer committer;
    private final Sweeper sweeper;
    private final Retry retry;
    private final UploadLag lag = new UploadLag();
    private final LossCheck losses;
    private final Doubts doubts;
    private final RetentionCheck retention;
    private final Recorder recorder;
    private final WriterStatus statuses;

    /** Null until the tier is open. */
    private volatile @Nullable Commit confirmed;

    /** The first commit, while the log waits for the controller to record that there are parts. */
    private @Nullable Commit awaitingRecord;

    private volatile boolean isWanted;
    private volatile TierStatus status;

    /** Why this writer has stopped for good. */
    private @Nullable Problem end;

    /** Why the last attempt failed. */
    private @Nullable Problem failure;

    private boolean isClosed;
    private TierTrust trust = TierTrust.FULL;

    /** The bucket has lost this writer's claim or manifest, which are to be put again. */
    private boolean mustRenew;

    /** An attempt to open has found less in the bucket than earlier terms had confirmed. */
    private boolean hasFoundLess;

    /** @param onManifest runs after each confirmed manifest */
    public TierWriter(Writers writers, Partition partition, TierTerm term, TierKeys keys, Runnable onManifest) {
        this.writers = writers;
        this.environment = writers.environment;
        this.partition = partition;
        this.term = term;
        this.keys = keys;
        this.onManifest = onManifest;
        this.sweeper = new Sweeper(writers, keys, this::isActive, this::onSweepFailure, this::onSwept);
        LocalLog log = new LocalLog(
                partition.log(), environment.buffers(), environment.replicas().storageFailures());
        this.committer = new Committer(writers, keys, writers.newWriter(term), log, this::isActive, this::beforePut);
        this.retry = new Retry(environment.settings().tick());
        this.losses = new LossCheck(writers.loop, committer::check, this::onSweepFailure, this::onSignOfLoss);
        this.doubts = new Doubts(writers.ticksNs(INVENTORY_TICKS));
        this.retention = new RetentionCheck(writers, partition, this::onSweepFailure, nowNs());
        this.recorder = new Recorder(writers, partition, term, nowNs());
        this.statuses = new WriterStatus(partition, keys, lag);
        this.status = describe(nowNs());
    }

    public TierStatus status() {
        return status;
    }

    @Override
    public @Nullable Manifest forOffset(long offset) {
        Commit last = confirmed;
        if (last == null) {
            isWanted = true;
        }
        return last == null ? null : last.manifest();
    }

    @Override
    public boolean confirmsLoss(Manifest manifest, Extent missing) {
        Commit last = confirmed;
        return last != null && last.manifest().name().equals(manifest.name()) && losses.confirms(manifest, missing);
    }

    /** The log's state at the confirmed tier end. Thread-safe. */
    public Optional<RestartPoint> confirmedEnd() {
        return Optional.ofNullable(confirmed).map(Commit::end);
    }

    /** Begins what is due. */
    public void tick() {
        long nowNs = nowNs();
        Optional<Manifest.Source> source = environment.topics().apply(keys.topicId());
        Commit last = confirmed;
        if (isActive() && source.isPresent()) {
            if (environment.isWrongBucket().getAsBoolean()) {
                onSignOfLoss();
            }
            recorder.tick(last == null ? null : last.manifest(), retention.startOffset(), nowNs);
            updateTrust(nowNs);
            if (last == null) {
                openIfDue(source.get(), nowNs);
            } else {
                commitIfDue(last, source.get(), nowNs);
            }
        }
        status = describe(nowNs);
        if (isActive() && status.state() != State.STUCK) {
            sweeper.tick(nowNs);
        }
    }

    /** What the controller is to record. */
    public Optional<TierReport> report() {
        return isActive() ? recorder.report() : Optional.empty();
    }

    /** The term has ended, or the broker stops. */
    public void close() {
        isClosed = true;
    }

    private boolean isActive() {
        return !isClosed
                && end == null
                && partition.tier().term().filter(term::equals).isPresent();
    }

    private void openIfDue(Manifest.Source source, long nowNs) {
        if (!isWaiting()) {
            retention.tick(null, 0, nowNs);
        }
        Commit first = awaitingRecord;
        if (first != null && recorder.mayRelyOnParts(nowNs)) {
            awaitingRecord = null;
            attempt(continueLog(first));
        } else if (first == null && retry.isDue(nowNs)) {
            // A leader that may have lost records must not give new ones the offsets of deleted ones.
            long leastStart = isWaiting() && keeps(SafetyRule.LOSS_KEEPS_RECORDED_START) ? recorder.startOffset() : 0;
            attempt(writers.commits
                    .run(this, slot -> committer.open(source, leastStart, this::startOfNewTier, this::onStoredEnd))
                    .thenCompose(this::continueLog));
        }
        if (isWanted || partition.tier().isWanted() || isWaiting()) {
            writers.commits.hurry(this);
        }
    }

    /**
     * The bucket has no manifest. If the tier has had parts, a new one would hide them should they come back, and move the log start past
     * them (R5). So it is begun only if the local log has all that is not deleted.
     */
    private long startOfNewTier() {
        long localStart = partition.log().startOffset();
        long logStart = partition.tier().logStartOffset();
        if (!partition.tier().hasHadParts()) {
            return localStart;
        }
        if (isWaiting() || logStart < localStart) {
            throw new StoreException(
                    StoreException.Kind.DAMAGED,
                    "the bucket has lost all objects below " + keys + "/; put them back, or else "
                            + (isWaiting()
                                    ? "disable tiering for the topic"
                                    : "trim the partition to offset " + localStart));
        }
        LOG.warn("the bucket has lost the tier of {}; the local log has all records", partition.partition());
        return localStart;
    }

    /** Until the tier is open, the replicas would go on evicting up to the end that they knew before. */
    private void onStoredEnd(long endOffset) {
        if (endOffset < partition.tier().endOffset()) {
            hasFoundLess = true;
            updateTrust(nowNs());
        }
    }

    private void updateTrust(long nowNs) {
        boolean isUnreadable = confirmed == null && failure != null && failure.state() == State.STUCK;
        boolean isRecorded = recorder.mayRelyOnParts(nowNs);
        boolean isDoubted = doubts.exist() || (confirmed == null && hasFoundLess);
        TierTrust next = isRecorded && !isDoubted ? TierTrust.FULL : TierTrust.DOUBTED;
        if (isUnreadable || !doubts.losses().isEmpty()) {
            next = TierTrust.LOST;
        }
        if (isRecorded && !keeps(SafetyRule.LOSS_STOPS_EVICTION)) {
            next = TierTrust.FULL;
        }
        if (next != trust) {
            trust = next;
            partition.tierEvents().onTrust(term, next);
            environment.replicas().signals().startMoved(partition.partition());
        }
    }

    private void onSwept(Sweep sweep) {
        if (sweep.missesMeta() || sweep.missesData()) {
            mustRenew |= sweep.missesMeta();
            onSignOfLoss();
        }
    }

    private void onSignOfLoss() {
        if (keeps(SafetyRule.LOST_OBJECTS_ARE_NOTICED)) {
            doubts.onSign();
        }
    }

    /** Takes the next step about objects that are or may be missing. Returns false if there is none. */
    private boolean settleDoubts(Commit last, long startOffset, Manifest.Source source, long nowNs) {
        Manifest tier = last.manifest();
        OptionalLong repairFrom =
                doubts.losses().repairFrom(tier, startOffset, partition.log().startOffset());
        if (mustRenew) {
            attempt(writers.commits
                    .run(
                            this,
                            slot -> committer.reclaim().thenCompose(done -> {
                                mustRenew = false;
                                committer.abandonParts(last);
                                return committer.commit(last, startOffset, source);
                            }))
                    .thenAccept(this::onConfirmed));
        } else if (repairFrom.isPresent() && keeps(SafetyRule.LOST_PARTS_ARE_UPLOADED)) {
            attempt(writers.commits
                    .run(this, slot -> committer.cutBack(last, startOffset, repairFrom.getAsLong(), source))
                    .thenAccept(this::onConfirmed));
        } else if (doubts.isInventoryDue(nowNs) && startOffset == tier.startOffset()) {
            long signs = doubts.signs();
            // Parts that no manifest names yet may be among the lost ones.
            committer.abandonParts(last);
            attempt(writers.sweeps
                    .run(this, slot -> committer.inventory(tier))
                    .thenAccept(found -> onInventory(found, signs)));
        } else {
            return false;
        }
        return true;
    }

    private void onInventory(Losses found, long signs) {
        if (!found.isEmpty() && doubts.losses().isEmpty()) {
            LOG.error("the tier of {} is stuck: {}", partition.partition(), statuses.lostObjects(found));
        }
        doubts.onInventory(found, signs, nowNs());
    }

    private void commitIfDue(Commit last, Manifest.Source source, long nowNs) {
        Manifest tier = last.manifest();
        if (partition.log().startOffset() < tier.startOffset()) {
            partition.tierEvents().onConfirmed(term, rangeOf(tier));
        }
        CommitPlan plan = plan(last, nowNs);
        boolean movesStart = plan.startOffset() > tier.startOffset();
        if (!retry.isDue(nowNs)) {
            if (partition.tier().logStartOffset() > tier.startOffset()) {
                // A trim waits for the commit after this upload.
                writers.uploads.hurry(this);
            }
            return;
        }
        if (!committer.isUnfinished() && settleDoubts(last, plan.startOffset(), source, nowNs)) {
            return;
        }
        // A store that is full may take a manifest, and has room again after the sweep.
        boolean putsParts =
                plan.parts() > 0 && !doubts.exist() && !committer.isUnfinished() && !(movesStart && retry.hasFailed());
        if (putsParts) {
            // A listing is a cheaper way than a part to find that the store is still down.
            CompletableFuture<?> probed =
                    retry.hasFailed() ? committer.check(tier) : CompletableFuture.completedFuture(null);
            attempt(probed.thenCompose(done -> writers.uploads.run(
                            this,
                            slot -> committer
                                    .upload(last, plan, slot)
                                    .thenCompose(put -> committer.commit(last, plan.startOffset(), source))))
                    .thenAccept(next -> {
                        lag.onUploaded(nowNs);
                        onConfirmed(next);
                    }));
        } else if ((partition.log().tiering().config().tiering().copyDisabled() && committer.abandonParts(last))
                || movesStart
                || committer.isUnfinished()
                || committer.wouldUnpack(tier)
                || !source.equals(tier.source())) {
            attempt(writers.commits
                    .run(this, slot -> committer.commit(last, plan.startOffset(), source))
                    .thenAccept(this::onConfirmed));
        } else {
            failure = null;
        }
    }

    private CommitPlan plan(Commit last, long nowNs) {
        Log log = partition.log();
        LogConfig config = log.tiering().config();
        SafetyRules rules = environment.rules();
        // Read before the view, whose open gate then covers it.
        long logStart = Math.max(partition.tier().nextStartOffset(), retention.startOffset());
        PartitionView view = partition.view();
        LogEnd stable = rules.keeps(SafetyRule.UPLOAD_ONLY_STABLE)
                ? new LogEnd(view.lastStableOffset(), view.lastStablePosition(), -1)
                : log.end();
        lag.measure(log, last.manifest().endOffset(), last.endPosition(), stable, nowNs);
        retention.tick(last.manifest(), lag.tailBytes(), nowNs);
        boolean isOverdue = lag.age(nowNs).compareTo(config.tiering().uploadInterval()) >= 0
                || environment.disks().of(log.logDirectory()) != DiskLevel.OK;
        boolean isGateOpen =
                view.leadsIn(term.leaderEpoch()) && (view.gateOpen() || !rules.keeps(SafetyRule.UPLOAD_NEEDS_MIN_ISR));
        return CommitPlan.decide(
                last.manifest(),
                new CommitPlan.Facts(
                        logStart,
                        log.startOffset(),
                        stable.offset(),
                        lag.stableBytes(),
                        isGateOpen,
                        isOverdue,
                        config.tiering().copyDisabled()),
                environment.settings().sizes().partBytes());
    }

    private void attempt(CompletableFuture<Void> work) {
        retry.onStarted();
        var _ = work.whenComplete((done, thrown) -> {
            retry.onEnded(thrown == null, nowNs());
            Problem before = failure;
            failure = thrown == null ? null : classify(thrown);
            if (failure != null && before == null) {
                LOG.warn("the tier of {} cannot be written; retrying: {}", partition.partition(), failure.reason());
            }
            writers.loop.execute(this::tick);
        });
    }

    private CompletableFuture<Void> continueLog(Commit first) {
        if (isWaiting() && rangeOf(first.manifest()).hasRecords() && !recorder.mayRelyOnParts(nowNs())) {
            // A restart at the tier end leaves records to the bucket alone, as an eviction does.
            recorder.onPartsFound();
            awaitingRecord = first;
            return CompletableFuture.completedFuture(null);
        }
        Log log = partition.log();
        return writers.write(
                        log,
                        () -> partition
                                .tierEvents()
                                .onOpened(
                                        term,
                                        rangeOf(first.manifest()),
                                        first.end(),
                                        nowNs(),
                                        environment.clock().wallMs())
                                // Retention must not go by an estimate of the tail, which would count tiered bytes
                                // twice (KAFKA-15479).
                                .map(opened -> Map.entry(
                                        first.at(log.positionOf(first.end().offset())), opened)))
                .thenAccept(result -> result.ifPresent(found -> onOpened(found.getKey(), found.getValue())));
    }

    private void onOpened(Commit first, TierEvents.Opened opened) {
        if (!opened.contradiction().isEmpty()) {
            stop(new Problem(State.STUCK, opened.contradiction()));
            return;
        }
        LOG.info(
                "opened the tier of {}, with offsets {}..{}",
                partition.partition(),
                first.manifest().startOffset(),
                first.manifest().endOffset());
        onServing(opened.advance());
        retention.hurry(nowNs());
        publish(first);
    }

    private void onConfirmed(Commit next) {
        partition.tierEvents().onConfirmed(term, rangeOf(next.manifest()));
        publish(next);
    }

    private void publish(Commit commit) {
        confirmed = commit;
        doubts.onConfirmed(commit.manifest());
        sweeper.onConfirmed(commit, nowNs());
        onManifest.run();
        Signals signals = environment.replicas().signals();
        signals.startMoved(partition.partition());
        signals.followersMoved(partition.partition());
    }

    private void onServing(Advance advance) {
        Signals signals = environment.replicas().signals();
        signals.appended(partition.partition());
        signals.advanced(partition.partition(), advance);
    }

    private void beforePut(Commit unconfirmed) {
        if (!keeps(SafetyRule.SWEEP_WHEN_CONFIRMED)) {
            sweeper.onConfirmed(unconfirmed, nowNs());
            sweeper.tick(nowNs());
        }
    }

    private void onSweepFailure(Throwable thrown) {
        Problem problem = classify(thrown);
        if (problem != null) {
            LOG.debug("cannot list or sweep the tier of {}; retrying: {}", partition.partition(), problem.reason());
        }
    }

    /** Acts on a failure that ends this writer or the broker; returns any other. */
    private @Nullable Problem classify(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof StoreException store) {
            return new Problem(
                    store.kind() == StoreException.Kind.DAMAGED ? State.STUCK : null,
                    String.valueOf(store.getMessage()));
        }
        if (cause instanceof Fence.Fenced fenced) {
            onFenced(fenced);
        } else if (cause instanceof KafkaStorageException storage) {
            environment.replicas().storageFailures().onStorageFailure(storage);
        } else if (!(cause instanceof LoopedStore.Stopped || cause instanceof LogClosedException)) {
            environment.failures().onTaskFailure(Writers.LOOP, cause);
        }
        return null;
    }

    private void onFenced(Fence.Fenced fenced) {
        if (!fenced.highest().isPurging()) {
            stop(new Problem(State.FENCED, String.valueOf(fenced.getMessage())));
            return;
        }
        stop(new Problem(State.CLOSED, "its tier was purged"));
        writers.loop.execute(() -> {
            partition.tierEvents().onPurged(term, nowNs()).ifPresent(this::onServing);
            environment.replicas().signals().startMoved(partition.partition());
        });
    }

    private void stop(Problem problem) {
        if (isActive()) {
            LOG.warn(
                    "{} uploads nothing in leader epoch {}: {}",
                    partition.partition(),
                    term.leaderEpoch(),
                    problem.reason());
            end = problem;
        }
    }

    private TierStatus describe(long nowNs) {
        Problem problem = end != null ? end : statuses.gap().or(this::loss).orElse(failure);
        return statuses.describe(problem, isWaiting(), nowNs);
    }

    private Optional<Problem> loss() {
        return Optional.ofNullable(confirmed).flatMap(last -> statuses.loss(last.manifest(), doubts.losses()));
    }

    private boolean isWaiting() {
        return !partition.view().leadsIn(term.leaderEpoch());
    }

    private static TierRange rangeOf(Manifest manifest) {
        long maxTimestampMs = manifest.extents().stream()
                .mapToLong(extent -> extent.times().maxTimestampMs())
                .max()
                .orElse(-1);
        return new TierRange(
                manifest.startOffset(), manifest.endOffset(), manifest.sizeBytes(), maxTimestampMs, manifest.epochs());
    }

    private boolean keeps(SafetyRule rule) {
        return environment.rules().keeps(rule);
    }

    private long nowNs() {
        return environment.clock().monotonicNs();
    }
}
