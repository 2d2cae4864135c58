package io.tidemark.tiering.write;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.Signals;
import io.tidemark.replication.internal.tier.TierRange;
import io.tidemark.replication.internal.tier.TierTerm;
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
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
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

    /** Null until the tier is open. */
    private volatile @Nullable Commit confirmed;

    private volatile boolean isWanted;
    private volatile TierStatus status;

    /** Why this writer has stopped for good. */
    private @Nullable Problem end;

    /** Why the last attempt failed. */
    private @Nullable Problem failure;

    private boolean isClosed;
    private long retentionStart;
    private long nextRetentionNs;

    /** @param state null if it stays what it is */
    private record Problem(@Nullable State state, String reason) {}

    /** @param onManifest runs after each confirmed manifest */
    public TierWriter(Writers writers, Partition partition, TierTerm term, TierKeys keys, Runnable onManifest) {
        this.writers = writers;
        this.environment = writers.environment;
        this.partition = partition;
        this.term = term;
        this.keys = keys;
        this.onManifest = onManifest;
        this.sweeper = new Sweeper(writers, keys, this::isActive, this::onSweepFailure);
        LocalLog log = new LocalLog(
                partition.log(), environment.buffers(), environment.replicas().storageFailures());
        this.committer = new Committer(writers, keys, writers.newWriter(term), log, this::isActive, this::beforePut);
        this.retry = new Retry(environment.settings().tick());
        this.losses = new LossCheck(writers.loop, committer::check, this::onSweepFailure);
        this.nextRetentionNs = nowNs();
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

    /** Begins what is due. */
    public void tick() {
        long nowNs = nowNs();
        Optional<Manifest.Source> source = environment.topics().apply(keys.topicId());
        Commit last = confirmed;
        if (isActive() && source.isPresent()) {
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
        if (retry.isDue(nowNs)) {
            attempt(writers.commits.run(this, slot -> committer.open(source)).thenCompose(this::continueLog));
        }
        if (isWanted || partition.tier().isWanted() || isWaiting()) {
            writers.commits.hurry(this);
        }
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
        // A store that is full may take a manifest, and has room again after the sweep.
        boolean putsParts = plan.parts() > 0 && !committer.isUnfinished() && !(movesStart && retry.hasFailed());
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
        long logStart = partition.tier().nextStartOffset();
        PartitionView view = partition.view();
        LogEnd stable = rules.keeps(SafetyRule.UPLOAD_ONLY_STABLE)
                ? new LogEnd(view.lastStableOffset(), view.lastStablePosition(), -1)
                : log.end();
        lag.measure(log, last.manifest().endOffset(), last.endPosition(), stable, nowNs);
        if (nowNs - nextRetentionNs >= 0) {
            nextRetentionNs = nowNs + environment.settings().retentionInterval().toNanos();
            retentionStart = TierRetention.startOffset(
                    last.manifest(), lag.tailBytes(), config.retention(), writers.retentionClock.now());
        }
        boolean isOverdue = lag.age(nowNs).compareTo(config.tiering().uploadInterval()) >= 0
                || environment.disks().of(log.logDirectory()) != DiskLevel.OK;
        boolean isGateOpen =
                view.leadsIn(term.leaderEpoch()) && (view.gateOpen() || !rules.keeps(SafetyRule.UPLOAD_NEEDS_MIN_ISR));
        return CommitPlan.decide(
                last.manifest(),
                new CommitPlan.Facts(
                        Math.max(logStart, retentionStart),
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
        var unused = work.whenComplete((done, thrown) -> {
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
        publish(first);
    }

    private void onConfirmed(Commit next) {
        partition.tierEvents().onConfirmed(term, rangeOf(next.manifest()));
        publish(next);
    }

    private void publish(Commit commit) {
        confirmed = commit;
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
        if (!environment.rules().keeps(SafetyRule.SWEEP_WHEN_CONFIRMED)) {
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
        TierRange range = partition.tier().range().orElse(null);
        Problem problem = end != null ? end : gap(range).orElse(failure);
        State usual = range != null ? State.OPEN : isWaiting() ? State.WAITING : State.OPENING;
        State state = problem == null || problem.state() == null ? usual : problem.state();
        String reason = problem == null ? "" : problem.reason();
        return range == null
                ? new TierStatus(
                        partition.partition(),
                        state,
                        reason,
                        -1,
                        -1,
                        0,
                        partition.log().sizeBytes(),
                        Duration.ZERO)
                : new TierStatus(
                        partition.partition(),
                        state,
                        reason,
                        partition.tier().logStartOffset(),
                        range.endOffset(),
                        range.sizeBytes(),
                        lag.stableBytes(),
                        lag.age(nowNs));
    }

    /** The log start is read last: a trim raises it before the local start. */
    private Optional<Problem> gap(@Nullable TierRange range) {
        long localStart = partition.log().startOffset();
        return range == null
                        || localStart <= range.endOffset()
                        || partition.tier().logStartOffset() >= localStart
                ? Optional.empty()
                : Optional.of(new Problem(
                        State.STUCK,
                        "offsets " + range.endOffset() + ".." + localStart
                                + " are neither in the tier nor in the local log; elect a replica that has them, or else trim the partition to offset "
                                + localStart));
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

    private long nowNs() {
        return environment.clock().monotonicNs();
    }
}
