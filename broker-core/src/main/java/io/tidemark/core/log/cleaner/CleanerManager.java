package io.tidemark.core.log.cleaner;

import io.tidemark.core.log.cleaner.CleanableLog.Snapshot;
import io.tidemark.core.log.cleaner.internal.CensusRequest;
import io.tidemark.core.log.cleaner.internal.LogDeletions;
import io.tidemark.core.log.segment.LogClock;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * State shared by the cleaner threads: which logs are being cleaned, which are uncleanable, and what is known about
 * tombstones. Thread-safe; takes no log's lock while it holds its monitor.
 *
 * <p>A log whose cleaning failed is set aside until a damage may have gone: until it is cut, loses its first segment or is deleted,
 * or the broker starts again. It costs its disk space, and the others are cleaned on (KAFKA-7215).
 */
final class CleanerManager {
    private static final Logger LOG = LoggerFactory.getLogger(CleanerManager.class);

    private final Supplier<List<CleanerTarget>> targets;
    private final Clock clock;
    private final LogClock logClock;
    private final Set<TopicPartition> inProgress = new TreeSet<>();
    private final Map<TopicPartition, Mark> aside = new TreeMap<>();
    private final Map<TopicPartition, Horizon> horizons = new TreeMap<>();
    private final PostponedLogs postponed = new PostponedLogs();
    private long resets;
    private long passes;
    private volatile long lastLookNs;
    private volatile double maxDirtyRatio;

    /** A log that is set aside. */
    private record Mark(TopicId topicId, long truncations, Optional<Segment> first, long sizeBytes) {
        private boolean isOf(@Nullable CleanableLog log) {
            return log != null
                    && log.topicId().equals(topicId)
                    && log.truncations() == truncations
                    && firstOf(log).equals(first);
        }
    }

    /** When the first tombstone below {@code endOffset} may go, if there is one. */
    private record Horizon(TopicId topicId, long endOffset, OptionalLong earliestMs) {}

    /** A log that may be chosen. */
    private record Seen(CleanerTarget target, Snapshot snapshot, CleaningPlan plan) {}

    /**
     * @param targets all logs, asked at each look
     */
    CleanerManager(Supplier<List<CleanerTarget>> targets, Clock clock) {
        this.targets = targets;
        this.clock = clock;
        this.logClock = new LogClock(clock);
        this.lastLookNs = clock.monotonicNs();
    }

    /**
     * What to do next; whoever gets it ends it with {@link #done} or {@link #failed}. Checkpoints that do not fit their logs are
     * set right on the way, whether there is something to do or not.
     */
    Optional<CleanerWork> next(CleaningTools tools) {
        LogTime now = logClock.now();
        List<Seen> seen = look(now);
        maxDirtyRatio =
                seen.stream().mapToDouble(log -> log.plan().dirtyRatio()).max().orElse(0);
        lastLookNs = clock.monotonicNs();
        Map<TopicPartition, Seen> byName = new TreeMap<>();
        seen.forEach(log -> byName.put(log.plan().partition(), log));
        reviewPostponed(byName);
        for (CleaningPlan plan :
                CleanerPlanner.candidates(seen.stream().map(Seen::plan).toList())) {
            Seen chosen = byName.get(plan.partition());
            if (chosen != null && claim(plan.partition())) {
                return Optional.of(new CleaningPass(chosen.target(), tools, knownHorizon(chosen.target()), now));
            }
        }
        return unscanned(seen).or(() -> uncounted(seen, tools));
    }

    private synchronized void reviewPostponed(Map<TopicPartition, Seen> seen) {
        postponed.retain(
                partition -> {
                    Seen log = seen.get(partition);
                    return log == null
                            ? inProgress.contains(partition)
                            : log.plan().isCandidate();
                },
                clock.monotonicNs());
    }

    private Optional<CleanerWork> uncounted(List<Seen> seen, CleaningTools tools) {
        for (Seen log : seen) {
            Optional<CensusRequest> request = log.target().log().deletions().openRequest();
            if (request.isPresent()
                    && request.get().endOffset() <= log.snapshot().committedBound()
                    && claim(log.plan().partition())) {
                return Optional.of(
                        new KeyCount(log.target(), log.snapshot(), log.plan().firstDirty(), request.get(), tools));
            }
        }
        return Optional.empty();
    }

    private Optional<CleanerWork> unscanned(List<Seen> seen) {
        for (Seen log : seen) {
            boolean hasCleanPart =
                    log.target().checkpoint().offsetOf(log.plan().partition()).isPresent();
            if (hasCleanPart && !isHorizonKnown(log.plan()) && claim(log.plan().partition())) {
                return Optional.of(
                        new HorizonScan(log.target(), log.snapshot(), log.plan().cleanEnd()));
            }
        }
        return Optional.empty();
    }

    /** The work came to an end, for better or worse; the log is as good as before. */
    synchronized void done(CleanerWork work, Outcome outcome) {
        CleanableLog log = work.target().log();
        inProgress.remove(log.partition());
        if (outcome != Outcome.DONE) {
            return;
        }
        if (work instanceof CleaningPass pass) {
            passes++;
            postponed.remove(log.partition());
            log.deletions().onPassed(pass.stats().held());
            horizons.put(
                    log.partition(),
                    new Horizon(log.topicId(), pass.endOffset(), pass.stats().earliestHorizonMs()));
        } else if (work instanceof HorizonScan scan) {
            horizons.put(log.partition(), new Horizon(log.topicId(), scan.endOffset(), scan.earliestHorizonMs()));
        }
    }

    /** The work failed: its log is set aside, or postponed if only disk space was lacking. */
    void failed(CleanerWork work, Exception cause) {
        if (cause instanceof CopyRoom.ExhaustedException) {
            postpone(work.target().log(), cause);
        } else {
            setAside(work.target().log(), work.truncations(), cause);
        }
        synchronized (this) {
            inProgress.remove(work.target().log().partition());
        }
    }

    synchronized int uncleanablePartitions() {
        return aside.size() + postponed.count();
    }

    synchronized long uncleanableBytes() {
        return aside.values().stream().mapToLong(Mark::sizeBytes).sum() + postponed.sizeBytes();
    }

    /** Checkpoints that were set right. */
    synchronized long resets() {
        return resets;
    }

    /** Passes that came to their end. */
    synchronized long passes() {
        return passes;
    }

    double maxDirtyRatio() {
        return maxDirtyRatio;
    }

    /** When the logs were last looked through, by the monotonic clock. */
    long lastLookNs() {
        return lastLookNs;
    }

    private List<Seen> look(LogTime now) {
        List<CleanerTarget> all = targets.get();
        forgetChanged(all);
        List<Seen> seen = new ArrayList<>();
        for (CleanerTarget target : all) {
            boolean isCompacted = target.log().config().compaction().policy().compacts();
            Seen found = isCompacted && isFree(target.log().partition()) ? lookAt(target, now) : null;
            if (found != null) {
                seen.add(found);
            }
        }
        return seen;
    }

    private @Nullable Seen lookAt(CleanerTarget target, LogTime now) {
        CleanableLog log = target.log();
        long truncations = log.truncations();
        try {
            long stamp = target.checkpoint().stampOf(log.partition());
            OptionalLong checkpoint = target.checkpoint().offsetOf(log.partition());
            Optional<Snapshot> snapshot = log.snapshot();
            // A log may get its topic's settings and its committed bound after it was chosen under the broker's
            // defaults.
            if (snapshot.isEmpty()
                    || !snapshot.get().config().compaction().policy().compacts()) {
                return null;
            }
            CleaningPlan plan = CleanerPlanner.plan(
                    LogStatsReader.figures(log.partition(), snapshot.get(), checkpoint, knownHorizon(target), now),
                    now.wallMs());
            if (plan.forcedCheckpoint().isPresent()) {
                reset(target, plan, stamp);
            }
            return new Seen(target, snapshot.get(), plan);
        } catch (KafkaStorageException e) {
            throw e;
        } catch (IOException e) {
            if (log.isClosed()) {
                return null;
            }
            throw new KafkaStorageException(
                    "look for cleanable data in", log.space().directory(), e);
        } catch (RuntimeException e) {
            if (log.truncations() == truncations) {
                setAside(log, truncations, e);
            }
            return null;
        }
    }

    private void reset(CleanerTarget target, CleaningPlan plan, long stamp) {
        long offset = plan.forcedCheckpoint().orElseThrow();
        OptionalLong before = target.checkpoint().offsetOf(plan.partition());
        target.log().recordStartOffset();
        if (!target.checkpoint().record(plan.partition(), offset, stamp)) {
            return;
        }
        synchronized (this) {
            resets++;
        }
        if (target.log().config().compaction().policy().deletes()) {
            LOG.debug(
                    "{}: the log start offset has passed the cleaner checkpoint; reset it to {}",
                    plan.partition(),
                    offset);
        } else {
            LOG.warn(
                    "{}: cleaner checkpoint {} is outside the log; reset it to {}",
                    plan.partition(),
                    before.isPresent() ? before.getAsLong() : "none",
                    offset);
        }
    }

    private void setAside(CleanableLog log, long truncations, Exception cause) {
        Optional<Segment> first = firstOf(log);
        long sizeBytes = sizeOf(log);
        LOG.error(
                "{} cannot be cleaned; skipping its {} bytes until it is truncated, loses its first segment, or the broker restarts; run tidemark log verify on its directory for details",
                log.partition(),
                sizeBytes,
                cause);
        synchronized (this) {
            aside.put(log.partition(), new Mark(log.topicId(), truncations, first, sizeBytes));
        }
    }

    private void postpone(CleanableLog log, Exception cause) {
        LOG.warn(
                "{} cannot be cleaned: {}; free some space, the next attempt is in {} s",
                log.partition(),
                cause.getMessage(),
                PostponedLogs.PAUSE.toSeconds());
        long sizeBytes = sizeOf(log);
        synchronized (this) {
            postponed.add(log.partition(), sizeBytes, clock.monotonicNs());
        }
    }

    private static long sizeOf(CleanableLog log) {
        return log.snapshot().stream()
                .flatMap(snapshot -> snapshot.segments().stream())
                .mapToLong(Segment::sizeBytes)
                .sum();
    }

    private static Optional<Segment> firstOf(CleanableLog log) {
        return log.snapshot().map(snapshot -> snapshot.segments().getFirst());
    }

    private synchronized void forgetChanged(List<CleanerTarget> all) {
        Map<TopicPartition, CleanableLog> present = new TreeMap<>();
        all.forEach(target -> present.put(target.log().partition(), target.log()));
        aside.entrySet().removeIf(entry -> !entry.getValue().isOf(present.get(entry.getKey())));
        horizons.entrySet().removeIf(entry -> {
            CleanableLog log = present.get(entry.getKey());
            return log == null || !log.topicId().equals(entry.getValue().topicId());
        });
    }

    private synchronized boolean isFree(TopicPartition partition) {
        return !inProgress.contains(partition) && !aside.containsKey(partition);
    }

    private synchronized boolean claim(TopicPartition partition) {
        return !aside.containsKey(partition)
                && !postponed.isPaused(partition, clock.monotonicNs())
                && inProgress.add(partition);
    }

    /** After a start the clean part grows without a pass, as the log learns what is committed. */
    private synchronized boolean isHorizonKnown(CleaningPlan plan) {
        Horizon known = horizons.get(plan.partition());
        return known != null && known.endOffset() >= plan.cleanEnd();
    }

    private synchronized OptionalLong knownHorizon(CleanerTarget target) {
        Horizon known = horizons.get(target.log().partition());
        LogDeletions deletions = target.log().deletions();
        OptionalLong releaseMs =
                deletions.held().map(held -> deletions.hold().releaseMs(held)).orElseGet(OptionalLong::empty);
        return LongStream.concat(known == null ? LongStream.empty() : known.earliestMs().stream(), releaseMs.stream())
                .min();
    }
}
