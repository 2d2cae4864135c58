package io.tidemark.sim.queue;

import io.tidemark.groups.ShareRecords;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.RunChecks;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows the states that the coordinator commits for one partition. Each record that a save finishes needs a cause outside the broker (W4)
 * and, if it was given up, its dead letter (W5). No save brings one back (W1), or exceeds the limit (W7).
 */
final class ProgressChecks {
    private static final ShareState UNSET = ShareState.startingAt(ShareState.UNSET);

    final SourceLog log;
    final DeliveryChecks deliveries;

    /** The offsets that an operator has asked for. */
    final SortedSet<Long> sought = new TreeSet<>();

    private final SimQueue queue;
    private final DeadLetters letters;
    private final boolean startsAtLatest;

    private ShareState stored = UNSET;

    /** From a loss until the next resolved state: the leader may have more than is stored, and the cleaner may have left less. */
    private boolean isInDoubt;

    private long claim;

    /** Of the leader that saved the stored state, and so has compared it with its log; -1 after a claim, a seek or a loss. */
    private int savedInEpoch = -1;

    /** The highest start that a seek or the policy has chosen. */
    private long owedFrom;

    /** The tick of the last seek: what is delivered again must be acknowledged again. */
    private long moved;

    ProgressChecks(SimQueue queue, TopicPartition partition, DeadLetters letters, boolean isAdded) {
        this.queue = queue;
        this.letters = letters;
        this.log = new SourceLog(queue, partition);
        this.deliveries = new DeliveryChecks(queue, log);
        this.startsAtLatest = queue.settings.startsAtLatest() && !isAdded;
    }

    boolean isUnset() {
        return stored.equals(UNSET);
    }

    void onLoss(ShareRecords.@Nullable Progress kept) {
        stored = kept == null ? UNSET : stateOf(kept);
        isInDoubt = true;
        savedInEpoch = -1;
        moved = 0;
        deliveries.restart();
    }

    void onCommitted(ShareRecords.Progress progress) {
        ShareState state = stateOf(progress);
        queue.note(() -> log.partition + " is stored with " + progress.fence() + ", next " + state.next() + ", "
                + progress.epochs()
                + state.runs().stream()
                        .map(run ->
                                ", " + run.first() + ".." + run.last() + " " + run.status() + " " + run.deliveries())
                        .collect(Collectors.joining()));
        if (claim != progress.fence().claim()) {
            claim = progress.fence().claim();
            deliveries.onClaim();
        }
        if (claim == 0 && sought.contains(state.next())) {
            onSeek(state);
        } else if (isInDoubt) {
            owedFrom = Math.max(owedFrom, queue.settings.startsAtLatest() ? start(state) : 0);
        } else if (stored.next() >= 0) {
            checkStep(stored, state);
        } else {
            long start = startsAtLatest ? Math.max(0, start(state)) : 0;
            owedFrom = Math.max(owedFrom, start);
            checkStep(ShareState.startingAt(start), state);
        }
        stored = state;
        savedInEpoch = progress.fence().sequence() > 0 ? progress.fence().leaderEpoch() : -1;
        isInDoubt &= state.next() < 0;
    }

    private static ShareState stateOf(ShareRecords.Progress progress) {
        return new ShareState(progress.next(), progress.runs().added().unpack(), List.of(), 0);
    }

    private void onSeek(ShareState state) {
        if (!isInDoubt
                && !stored.runs().stream()
                        .filter(ProgressChecks::isDead)
                        .toList()
                        .equals(state.runs())) {
            throw QueueRule.W5.violation("a seek in " + log.partition + " makes " + state + " of " + stored);
        }
        queue.count(QueueCoverage.SEEKS);
        owedFrom = Math.max(owedFrom, state.next());
        moved = queue.tick();
        deliveries.restart();
    }

    private void checkStep(ShareState before, ShareState after) {
        long unfinished = after.runs().stream().mapToLong(Run::size).sum();
        if (unfinished > queue.settings.maxUnfinished()) {
            throw QueueRule.W7.violation(log.partition + " has " + unfinished + " unfinished records: " + after);
        } else if (unfinished == queue.settings.maxUnfinished()) {
            queue.count(QueueCoverage.AT_LIMIT);
        }
        long end = Math.max(end(before), end(after));
        for (long offset = Math.max(0, Math.min(start(before), start(after))); offset < end; offset++) {
            checkOffset(offset, before, after);
        }
    }

    private void checkOffset(long offset, ShareState before, ShareState after) {
        Run was = runAt(before, offset);
        Run is = runAt(after, offset);
        boolean isFinished = is == null && offset < after.next();
        if (was == null && offset < before.next()) {
            if (!isFinished && !log.excusesTruncation(offset)) {
                throw QueueRule.W1.violation(name(offset) + " had finished, and is unfinished in " + after);
            }
        } else if (isDead(was) && !isDead(is)) {
            checkLetter(offset);
        } else if (!isDead(was) && (isFinished || isDead(is))) {
            checkCause(deliveries.at(offset), was == null ? 0 : was.deliveries(), isFinished);
        }
    }

    private void checkCause(OffsetHistory history, int storedCount, boolean isFinished) {
        long offset = history.offset;
        if (isFinished && (hasVerdict(history, Acknowledgement.Type.ACCEPT) || isSkipped(offset))) {
            return;
        }
        if (!hasVerdict(history, Acknowledgement.Type.REJECT)) {
            if (deliveries.mayBeExhausted(history, storedCount)) {
                queue.count(QueueCoverage.EXHAUSTED);
            } else if (!isRemoved(offset)) {
                // A hole in a batch is held like a record, and can reach the limit if its responses are lost.
                throw QueueRule.W4.violation(
                        name(offset) + (isFinished ? " finishes" : " is given up") + " after only " + history);
            }
        }
        if (isFinished && queue.settings.hasDeadLetters()) {
            checkLetter(offset);
        }
    }

    private boolean hasVerdict(OffsetHistory history, Acknowledgement.Type type) {
        return history.acksSince(moved, type).anyMatch(history::isMeant);
    }

    private boolean isSkipped(long offset) {
        List<BatchMark> batches = log.at(offset);
        Optional<BatchMark> skipped =
                batches.stream().filter(batch -> log.maySkip(batch, offset)).findFirst();
        skipped.filter(batch -> !SourceLog.isMarker(batch))
                .ifPresent(batch ->
                        queue.count(log.hasOutcome(batch, false) ? QueueCoverage.ABORTED : QueueCoverage.REMOVED));
        return skipped.isPresent() || isOfDeposedLeader(offset);
    }

    private boolean isRemoved(long offset) {
        return log.at(offset).stream().anyMatch(batch -> log.mayBeRemoved(batch, offset)) || isOfDeposedLeader(offset);
    }

    /** After an unclean election the old leader may go on to commit and compact records, which {@link SourceLog} does not have. */
    private boolean isOfDeposedLeader(long offset) {
        RunChecks cluster = queue.cluster.checks();
        return queue.compacted.contains(log.partition.topic())
                && cluster.durability().notOwed(log.partition).stream()
                        .anyMatch(record -> record.offset() == offset
                                && cluster.durability().wasCommittedInVain(log.partition, record))
                && log.excusesTruncation(offset);
    }

    private void checkLetter(long offset) {
        boolean isCopied = letters.of(log.partition, offset).stream()
                .anyMatch(letter -> letter.value() == null
                        ? isRemoved(offset)
                        : log.at(offset).stream()
                                .anyMatch(batch -> Objects.equals(
                                        Objects.requireNonNull(batch.recordAt(offset))
                                                .value(),
                                        letter.value())));
        if (isCopied) {
            queue.count(QueueCoverage.DEAD_LETTERS);
        } else if (!log.excusesTruncation(offset)) {
            throw QueueRule.W5.violation(name(offset) + " was given up, and finishes with the dead letters "
                    + letters.of(log.partition, offset));
        }
    }

    boolean isSettled() {
        return stored.runs().isEmpty()
                && queue.cluster
                        .currentLeader(log.partition)
                        .filter(leader -> leader.log().end().offset() <= stored.next())
                        .isPresent()
                && !awaitsClaim();
    }

    /** A state from before a truncation can lie beyond the new records, until a member makes their leader claim it. */
    private boolean awaitsClaim() {
        return !queue.cluster.checks().durability().isIntact(log.partition)
                && log.remaining().stream()
                        .anyMatch(batch -> batch.epoch() > savedInEpoch
                                && firstSkipped(batch).isPresent());
    }

    /** For the end of a run. Saves name only offsets, so they do not show a new record that is skipped at the offset of a lost one. */
    void checkAllDelivered() {
        for (BatchMark batch : log.remaining()) {
            firstSkipped(batch).ifPresent(record -> {
                throw QueueRule.W4.violation(record.value() + " at " + name(record.offset()) + " was never delivered");
            });
        }
    }

    private Optional<RecordMark> firstSkipped(BatchMark batch) {
        return batch.records().stream()
                .filter(record -> record.offset() >= owedFrom)
                .filter(record -> deliveries.at(record.offset()).deliveries.stream()
                        .noneMatch(each -> each.record.equals(record)))
                .filter(record -> !log.maySkip(batch, record.offset()))
                .findFirst();
    }

    private static @Nullable Run runAt(ShareState state, long offset) {
        for (Run run : state.runs()) {
            if (run.first() <= offset && offset <= run.last()) {
                return run;
            }
        }
        return null;
    }

    private static boolean isDead(@Nullable Run run) {
        return run != null && run.status() == Status.DEAD;
    }

    private static long start(ShareState state) {
        return state.runs().stream().mapToLong(Run::first).reduce(state.next(), Math::min);
    }

    private static long end(ShareState state) {
        return state.runs().stream().mapToLong(run -> run.last() + 1).reduce(state.next(), Math::max);
    }

    private String name(long offset) {
        return "offset " + offset + " of " + log.partition;
    }

    @Override
    public String toString() {
        return log.partition + " with " + stored;
    }
}
