package io.tidemark.server.grpc.plain;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one caller when acks are committed, when partitions are given up, and when the member leaves. One commit is under way
 * at a time, so commits cannot overtake each other. Lives on the loop.
 */
final class GroupSession {
    /** Acks wait this long for others, and a fenced commit for its retry. */
    static final Duration COMMIT_DELAY = Duration.ofMillis(100);

    private final GroupPort.Member member;
    private final Plain.GroupSelection.Timeouts timeouts;
    private final EventLoop loop;
    private final Output output;
    private final AckLedger ledger = new AckLedger();

    private @Nullable Cancellable commitTimer;
    private @Nullable Cancellable ackTimer;
    private @Nullable Revocation revocation;
    private @Nullable Consumer<Optional<Plain.Failure>> onClosed;
    private boolean committing;
    private boolean leaving;

    /** What the caller is to learn. */
    interface Output {
        void onCommitted(SortedMap<TopicPartition, Long> offsets);

        void onFailure(Plain.Failure failure);
    }

    private static final class Revocation {
        private final SortedSet<TopicPartition> partitions;
        private final Runnable done;
        private Cancellable timer = () -> {};
        private boolean timedOut;

        Revocation(SortedSet<TopicPartition> partitions, Runnable done) {
            this.partitions = partitions;
            this.done = done;
        }
    }

    GroupSession(GroupPort.Member member, Plain.GroupSelection.Timeouts timeouts, EventLoop loop, Output output) {
        this.member = member;
        this.timeouts = timeouts;
        this.loop = loop;
        this.output = output;
    }

    String memberId() {
        return member.id();
    }

    /** A start position is committed before it is read from: the next owner would find a later end of the log, and skip records. */
    void assign(SortedSet<TopicPartition> partitions, SortedMap<TopicPartition, Long> committed) {
        ledger.assign(partitions, committed);
        member.read(committed);
        for (TopicPartition partition : partitions) {
            if (!committed.containsKey(partition)) {
                member.locate(partition, offset -> {
                    ledger.startAt(partition, offset);
                    commitSoon();
                });
            }
        }
    }

    void revoke(SortedSet<TopicPartition> partitions, Runnable done) {
        Revocation begun = new Revocation(partitions, done);
        revocation = begun;
        begun.timer = loop.schedule(timeouts.revoke(), () -> {
            begun.timedOut = true;
            advance();
        });
        member.stopReading(partitions);
        advance();
    }

    void lose(SortedSet<TopicPartition> partitions) {
        cancelRevocation();
        ledger.release(partitions);
        restartAckTimer();
        member.stopReading(partitions);
    }

    void sent(Plain.Slice slice) {
        ledger.sent(slice);
        if (ackTimer == null) {
            restartAckTimer();
        }
    }

    void skipped(Plain.Slice slice) {
        ledger.skipped(slice.partition(), slice.nextOffset());
        commitSoon();
    }

    /** Returns false if the ack is beyond what was sent. */
    boolean tryAck(TopicPartition partition, long nextOffset) {
        AckLedger.Verdict verdict = ledger.ack(partition, nextOffset);
        if (verdict == AckLedger.Verdict.ADVANCED) {
            restartAckTimer();
            commitSoon();
            advance();
        }
        return verdict != AckLedger.Verdict.NEVER_SENT;
    }

    /** Commits the acks and leaves. To be called once, and last; {@code done} gets the failure of that commit. */
    void close(Consumer<Optional<Plain.Failure>> done) {
        onClosed = done;
        cancelRevocation();
        restartAckTimer();
        cancelCommitTimer();
        advance();
    }

    /** Takes the next step of a close or a revocation, unless that has to wait for a commit or for acks. */
    private void advance() {
        if (committing || leaving) {
            return;
        }
        Consumer<Optional<Plain.Failure>> closed = onClosed;
        Revocation open = revocation;
        if (closed != null) {
            leaving = true;
            commit(ledger.uncommitted(), failure -> member.leave(() -> closed.accept(failure)));
        } else if (open != null && (open.timedOut || open.partitions.stream().noneMatch(ledger::awaitsAck))) {
            SortedMap<TopicPartition, Long> last = ledger.uncommitted();
            cancelRevocation();
            ledger.release(open.partitions);
            if (!ledger.awaitsAck()) {
                restartAckTimer();
            }
            // If this commit fails, the next owner reads the records again. That is better than holding up the group.
            commit(last, failure -> {
                afterCommit(failure);
                open.done.run();
            });
        }
    }

    private void commitSoon() {
        if (commitTimer == null && !committing && onClosed == null) {
            commitTimer = loop.schedule(COMMIT_DELAY, () -> commit(ledger.uncommitted(), this::afterCommit));
        }
    }

    private void commit(SortedMap<TopicPartition, Long> offsets, Consumer<Optional<Plain.Failure>> then) {
        cancelCommitTimer();
        if (offsets.isEmpty()) {
            then.accept(Optional.empty());
            return;
        }
        committing = true;
        member.commit(offsets, failure -> {
            if (failure.isEmpty()) {
                startReading(ledger.committed(offsets));
                output.onCommitted(offsets);
            }
            committing = false;
            then.accept(failure);
        });
    }

    private void startReading(SortedMap<TopicPartition, Long> starts) {
        if (revocation != null) {
            starts.keySet().removeAll(revocation.partitions);
        }
        if (!starts.isEmpty() && onClosed == null) {
            member.read(starts);
        }
    }

    private void afterCommit(Optional<Plain.Failure> failure) {
        if (onClosed == null && failure.isPresent() && !isFenced(failure.get().error())) {
            output.onFailure(failure.get());
            return;
        }
        if (!ledger.uncommitted().isEmpty()) {
            commitSoon();
        }
        advance();
    }

    /** The member then learns its new epoch, or reports its partitions as lost. Other failures have been retried already. */
    private static boolean isFenced(ErrorCode error) {
        return switch (error) {
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, STALE_MEMBER_EPOCH, GROUP_ID_NOT_FOUND -> true;
            default -> false;
        };
    }

    private void restartAckTimer() {
        if (ackTimer != null) {
            ackTimer.cancel();
        }
        ackTimer = onClosed == null && ledger.awaitsAck() ? loop.schedule(timeouts.ack(), this::ackTimedOut) : null;
    }

    private void ackTimedOut() {
        output.onFailure(Plain.Failure.read(
                ErrorCode.REQUEST_TIMED_OUT,
                "no record was acknowledged for " + timeouts.ack().toMillis() + " ms (ack_timeout_ms)"));
    }

    private void cancelCommitTimer() {
        if (commitTimer != null) {
            commitTimer.cancel();
            commitTimer = null;
        }
    }

    private void cancelRevocation() {
        if (revocation != null) {
            revocation.timer.cancel();
            revocation = null;
        }
    }
}
