package io.tidemark.core.log.cleaner;

import io.tidemark.core.log.cleaner.CleanableLog.Replaced;
import io.tidemark.core.log.cleaner.CleanableLog.Replacement;
import io.tidemark.core.log.cleaner.CleanableLog.Snapshot;
import io.tidemark.core.log.cleaner.CleanableLog.Source;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.runtime.Invariant;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over one log: maps the dirty part, then copies group after group of segments up to its end and swaps each in, then
 * records how far the log is clean. A pass for tombstones alone copies the clean part with an empty map. For one thread.
 *
 * <p>What retention takes meanwhile is passed over. To begin anew instead would never end on a busy log, and starve all others.
 */
final class CleaningPass implements CleanerWork {
    private static final Logger LOG = LoggerFactory.getLogger(CleaningPass.class);

    /** Other logs need the thread too. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    private static final Duration TIME_TO_UNLINK = Duration.ofSeconds(10);

    private final CleanerTarget target;
    private final CleanableLog log;
    private final CleaningTools tools;
    private final OptionalLong horizonMs;
    private final LogTime now;
    private final CleaningStats stats = new CleaningStats();
    private final Deque<Group> groups = new ArrayDeque<>();
    private final CopyRoom room;
    private long waitsLeft;
    private long stamp;
    private long truncations;
    private long countedBytes;
    private @Nullable Source source;
    private @Nullable CleaningPlan plan;
    private @Nullable DirtyMapper mapper;
    private @Nullable SegmentRecopier recopier;
    private @Nullable BatchFilter filter;
    private long endOffset;

    /** Neighbours that become one segment, and the base of the one behind them. */
    private record Group(List<Segment> segments, long endBase) {
        long base() {
            return segments.getFirst().base();
        }

        long sizeBytes() {
            return segments.stream().mapToLong(Segment::sizeBytes).sum();
        }

        Group from(long base) {
            return new Group(
                    segments.stream().filter(each -> each.base() >= base).toList(), endBase);
        }
    }

    /**
     * A pass that has not begun.
     *
     * @param horizonMs when the first known tombstone of the log may go
     */
    CleaningPass(CleanerTarget target, CleaningTools tools, OptionalLong horizonMs, LogTime now) {
        this.target = target;
        this.log = target.log();
        this.tools = tools;
        this.horizonMs = horizonMs;
        this.now = now;
        this.room = new CopyRoom(log.space(), tools.floors());
    }

    @Override
    public CleanerTarget target() {
        return target;
    }

    @Override
    public long truncations() {
        return truncations;
    }

    /** Up to where it has seen every batch; once it is done. */
    long endOffset() {
        return endOffset;
    }

    CleaningStats stats() {
        return stats;
    }

    @Override
    public Progress step() throws IOException {
        Outcome outcome;
        if (plan == null) {
            outcome = begin();
        } else if (mapper != null) {
            outcome = map(mapper);
        } else if (recopier != null) {
            outcome = copy(recopier);
        } else {
            outcome = groups.isEmpty() ? finish() : beginGroup();
        }
        long moved = stats.movedBytes() - countedBytes;
        countedBytes += moved;
        return new Progress(outcome, moved);
    }

    @Override
    public void abandon() {
        SegmentRecopier copying = recopier;
        if (copying != null) {
            copying.abandon();
        }
        tools.map().clear();
    }

    private Outcome begin() throws IOException {
        truncations = log.truncations();
        stamp = target.checkpoint().stampOf(log.partition());
        Optional<Source> begun = log.begin();
        if (begun.isEmpty()) {
            return Outcome.ABORTED;
        }
        Snapshot snapshot = begun.get().snapshot();
        LogStats figures = LogStatsReader.figures(
                log.partition(), snapshot, target.checkpoint().offsetOf(log.partition()), horizonMs, now);
        CleaningPlan made = CleanerPlanner.plan(figures, now.wallMs());
        if (!made.isCandidate()) {
            return Outcome.ABORTED;
        }
        log.recordStartOffset();
        source = begun.get();
        plan = made;
        tools.map().clear();
        if (made.hasDirtyPart()) {
            List<Segment> dirty = LogStatsReader.segments(snapshot, made.cleanEnd(), made.firstUncleanable());
            mapper = new DirtyMapper(dirty, made, tools, stats, begun().transactions());
        } else {
            planGroups(made.cleanEnd());
        }
        return Outcome.MORE;
    }

    private Outcome map(DirtyMapper mapping) throws IOException {
        Outcome outcome = mapping.step();
        if (outcome == Outcome.ABORTED && isUncut()) {
            mapping.skipSegment();
            return Outcome.MORE;
        }
        if (outcome != Outcome.DONE) {
            return outcome;
        }
        mapper = null;
        planGroups(mapping.endOffset());
        return Outcome.MORE;
    }

    private void planGroups(long end) {
        endOffset = end;
        Snapshot snapshot = begun().snapshot();
        CleaningPlan made = planned();
        Invariant.check(
                end <= made.firstUncleanable() && made.firstUncleanable() <= snapshot.committedBound(),
                () -> "cleaning ends at " + end + ", beyond " + made);
        List<Segment> all = snapshot.segments();
        List<Segment> cleanable =
                LogStatsReader.segments(snapshot, all.getFirst().base(), end);
        long endBase = all.get(cleanable.size()).base();
        List<SegmentGroups.Part> parts = new ArrayList<>();
        for (Segment segment : cleanable) {
            parts.add(new SegmentGroups.Part(segment.base(), segment.sizeBytes(), segment.indexEntries()));
        }
        int from = 0;
        for (int length : SegmentGroups.runs(parts, endBase, snapshot.config().segments())) {
            int to = from + length;
            groups.add(new Group(cleanable.subList(from, to), all.get(to).base()));
            from = to;
        }
        BatchFilter.Bounds bounds = new BatchFilter.Bounds(
                end, made.firstDirty(), now, log.deletions().hold());
        filter = new BatchFilter(
                begun(), tools.map(), bounds, stats, log.deletions().rules());
    }

    private Outcome beginGroup() {
        Group group = groups.remove().from(firstBase());
        if (group.segments().isEmpty()) {
            return Outcome.MORE;
        }
        groups.addFirst(group);
        if (waitsLeft > 0 && !room.has(group.sizeBytes())) {
            // The segments that this pass has replaced are about to go. A new pass would copy the first groups again,
            // and might never get further.
            waitsLeft--;
            return Outcome.WAITING;
        }
        SegmentRecopier.Copy copy = new SegmentRecopier.Copy(
                log,
                begun().snapshot().config(),
                group.segments(),
                group.endBase(),
                SegmentSwap.cleaned(log.space().directory(), group.base(), group.endBase()));
        recopier = new SegmentRecopier(copy, Objects.requireNonNull(filter), tools, stats, room);
        return Outcome.MORE;
    }

    private Outcome copy(SegmentRecopier copying) throws IOException {
        Outcome outcome = copying.step();
        if (outcome == Outcome.MORE) {
            return outcome;
        }
        Group group = groups.element();
        if (outcome == Outcome.DONE && swapIn(copying, group)) {
            groups.remove();
        } else if (firstBase() > group.base()) {
            copying.abandon();
        } else {
            return Outcome.ABORTED;
        }
        recopier = null;
        return Outcome.MORE;
    }

    /** Whether the log has the copy now, or has no need of it. */
    private boolean swapIn(SegmentRecopier copied, Group group) {
        if (!copied.isWorthSwapping()) {
            return true;
        }
        Duration untilFreed = log.config().retention().deleteDelay().plus(TIME_TO_UNLINK);
        waitsLeft = (untilFreed.compareTo(LONGEST_WAIT) < 0 ? untilFreed : LONGEST_WAIT).toNanos() / WAIT.toNanos();
        log.deletions().beforeSwap(begun().snapshot().truncations(), endOffset, stats.forgottenBelow());
        return log.replace(new Replacement(begun().snapshot(), group.segments(), group.endBase())) == Replaced.DONE;
    }

    /** Whether only retention can have taken segments since the pass began. */
    private boolean isUncut() {
        return !log.isClosed() && log.truncations() == truncations;
    }

    /** Of the log as it is now; 0 if it is closed or was cut, which the next read or swap then finds. */
    private long firstBase() {
        return log.snapshot()
                .filter(now -> isUncut())
                .map(now -> now.segments().getFirst().base())
                .orElse(0L);
    }

    private Outcome finish() {
        CleaningPlan made = planned();
        tools.map().clear();
        if (made.hasDirtyPart()) {
            // Never below where the pass began, whatever the map says.
            long cleanTo = Math.max(endOffset, made.firstDirty());
            if (!target.checkpoint().record(log.partition(), cleanTo, stamp)) {
                return Outcome.ABORTED;
            }
        }
        LOG.info("cleaned {} up to {}: {}", log.partition(), endOffset, stats);
        return Outcome.DONE;
    }

    private Source begun() {
        return Objects.requireNonNull(source);
    }

    private CleaningPlan planned() {
        return Objects.requireNonNull(plan);
    }
}
