package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.Acquired;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRule;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.SharePort;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one request does in one partition, and which save its response waits for. Guarded by the queue's lock. */
final class ExchangePart {
    private static final ByteBuffer NO_BATCHES = ByteBuffer.allocate(0);
    private static final PartError TIMED_OUT = new PartError(
            ErrorCode.REQUEST_TIMED_OUT, "the queue's coordinator has not stored the acknowledgement in time");
    private static final String NO_CLAIM =
            "the queue does not have this partition, or another broker has taken it over";

    private final LedQueue queue;
    private final SharePort.Member member;
    private final PartitionId id;
    private final List<Piece> pieces = new ArrayList<>(1);

    private @Nullable LedPartition source;
    private @Nullable List<Acknowledgement> unapplied;
    private @Nullable PartError fetchError;
    private @Nullable PartError acknowledgeError;
    private boolean acknowledges;
    private boolean releases;
    private long acknowledgedVersion;
    private long acquiredVersion;

    private record Piece(SharePartition.Acquisition acquired, ReadBatches read) {}

    ExchangePart(LedQueue queue, SharePort.Member member, PartitionId id) {
        this.queue = queue;
        this.member = member;
        this.id = id;
    }

    void failFetch(PartError error) {
        fetchError = error;
    }

    void failAcknowledgement(PartError error) {
        acknowledges = true;
        acknowledgeError = error;
        unapplied = null;
    }

    boolean hasError() {
        return fetchError != null || acknowledgeError != null;
    }

    void acknowledge(LedPartition partition, List<Acknowledgement> acknowledgements) {
        source = partition;
        acknowledges = true;
        unapplied = acknowledgements;
    }

    /** Has the member's other records released, after its acknowledgements. */
    void releaseRest(LedPartition partition) {
        source = partition;
        releases = true;
    }

    /** Applies what the member has said, or has the request touched when the claim may have come. */
    void apply(QueueLock.Settling request) {
        LedPartition partition = source;
        if (partition == null || (unapplied == null && !releases) || !partition.verifyLive()) {
            return;
        }
        SharePartition state = partition.edit();
        if (state != null) {
            applyTo(state);
        } else if (unapplied == null) {
            releases = false;
        } else if (partition.progress().isRefused()) {
            // Tidemark's client may still hold the records at another leader.
            failAcknowledgement(new PartError(
                    member.isNative() ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.INVALID_RECORD_STATE, NO_CLAIM));
        } else {
            partition.await(request);
        }
    }

    private void applyTo(SharePartition state) {
        long before = state.version();
        if (unapplied != null) {
            SharePartition.Verdict verdict = state.acknowledge(member.id(), unapplied, queue.nowMs());
            if (verdict != SharePartition.Verdict.APPLIED) {
                acknowledgeError = new PartError(verdict.error(), verdict.message());
            }
        }
        if (releases) {
            state.releaseAll(member.id(), queue.nowMs());
        }
        // A repeated accept changes nothing, but the first one may still be unsaved.
        boolean reveals = state.version() > before || (acknowledges && acknowledgeError == null);
        if (reveals && queue.host().rules().keeps(SafetyRule.SHARE_ACK_WHEN_SAVED)) {
            acknowledgedVersion = state.version();
        }
        unapplied = null;
        releases = false;
    }

    /** Takes over the read's memory. */
    void add(LedPartition partition, SharePartition.Acquisition acquired, ReadBatches read) {
        source = partition;
        pieces.add(new Piece(acquired, read));
        if (queue.host().rules().keeps(SafetyRule.DELIVERY_WHEN_SAVED)) {
            acquiredVersion = Objects.requireNonNull(partition.edit()).version();
        }
    }

    /** Whether the response must wait. If so, the request is touched when that may have changed. */
    boolean awaitSave(QueueLock.Settling request) {
        long version = Math.max(acknowledgedVersion, acquiredVersion);
        if (source == null
                || !source.verifyLive()
                || (unapplied == null && source.progress().isSaved(version))) {
            return false;
        }
        source.progress().hurry(version);
        source.await(request);
        return true;
    }

    /** Makes its records available again, without counting the delivery. */
    void withdraw() {
        for (Piece piece : pieces) {
            state().undelivered(piece.acquired());
            queue.lock().afterwards(piece.read().release());
        }
        pieces.clear();
        acquiredVersion = 0;
    }

    /**
     * Takes out of the response what is not saved, and starts the locks of the rest. Nothing changes after this.
     *
     * @return whether the response has an entry for the partition
     */
    boolean conclude() {
        LedPartition partition = source;
        if (partition != null) {
            boolean isLive = partition.verifyLive();
            if (acknowledges
                    && acknowledgeError == null
                    && (unapplied != null || !partition.progress().isSaved(acknowledgedVersion))) {
                acknowledgeError = isLive ? TIMED_OUT : queue.absence(id);
            }
            if (!isLive || fetchError != null || !partition.progress().isSaved(acquiredVersion)) {
                withdraw();
            }
        }
        for (Piece piece : pieces) {
            state().delivered(piece.acquired(), queue.nowMs());
            queue.host().meters().onDelivered(piece.acquired().ranges());
        }
        return acknowledges || fetchError != null || !pieces.isEmpty();
    }

    private SharePartition state() {
        return Objects.requireNonNull(Objects.requireNonNull(source).edit());
    }

    /** After {@link #conclude}, without the lock. Adjacent batches that go as they are stored are not copied. */
    SharePort.Part result() {
        List<ByteBuffer> slices = new ArrayList<>();
        List<Acquired> ranges = new ArrayList<>();
        for (Piece piece : pieces) {
            slices.addAll(SentBatches.of(piece.read(), piece.acquired()));
            ranges.addAll(piece.acquired().ranges());
        }
        return new SharePort.Part(id, fetchError, acknowledgeError, joined(slices), ranges);
    }

    private static ByteBuffer joined(List<ByteBuffer> slices) {
        if (slices.size() <= 1) {
            return slices.isEmpty() ? NO_BATCHES : slices.getFirst();
        }
        ByteBuffer all = ByteBuffer.allocate(
                slices.stream().mapToInt(ByteBuffer::remaining).sum());
        slices.forEach(all::put);
        return all.flip();
    }

    /** What holds the memory of {@link #result}. */
    Stream<ReadBatches> reads() {
        return pieces.stream().map(Piece::read);
    }
}
