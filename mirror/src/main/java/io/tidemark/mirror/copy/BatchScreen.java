package io.tidemark.mirror.copy;

import io.tidemark.record.BatchValidator;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.Placeholder;
import io.tidemark.record.ProducedLimits;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a mirror appends of one response (M1). Pure, except that it gives an epoch to batches that have none. Used once.
 *
 * <pre>
 * at the source                              here
 * a batch that continues the log             as it is; the log checks its CRC
 * a gap, or a new epoch                      only if the previous response had the same batch: no CRC covers either
 * one that may only seem to continue it      likewise
 * a gap                                      placeholders
 * a control batch that is no marker          a placeholder
 * a torn last batch                          dropped
 * anything that cannot be copied             an obstacle, which ends the result
 * </pre>
 */
final class BatchScreen {
    private final Facts facts;
    private final List<ByteBuffer> pieces = new ArrayList<>();
    private final Unconfirmed.Builder unconfirmed = new Unconfirmed.Builder();
    private @Nullable Gap gap;
    private @Nullable String obstacle;
    private long end;
    private int epoch;
    private int runStart;
    private int runEnd;

    /**
     * @param isEmpty whether the log knows of no batch that ends where it does, so that its end may lie inside one
     * @param rereadsLast whether the response may begin with the log's last batch
     * @param last that batch, if it can be compared
     * @param seen what the last response with batches left unconfirmed
     * @param mayHaveMissed whether the source may have compacted away tombstones or markers that were never copied
     * @param checksCrc to find the batch that the log has refused
     */
    record Facts(
            Ends ends,
            boolean isEmpty,
            boolean rereadsLast,
            @Nullable Fingerprint last,
            Unconfirmed seen,
            boolean mayHaveMissed,
            boolean checksCrc) {}

    /**
     * @param lastEpoch of the log's last batch, or -1
     * @param lastEpochEnd where the source has said that it ends
     * @param sourceEpoch in which the source's leader was asked
     * @param highWatermark the source's, by the same response
     */
    record Ends(long offset, int lastEpoch, long lastEpochEnd, int sourceEpoch, long highWatermark) {
        /** Whether the source's log can have no later epoch at that offset. */
        boolean vouchFor(int epoch, long at) {
            return epoch == sourceEpoch || (epoch == lastEpoch && at < lastEpochEnd);
        }
    }

    /**
     * @param batches to append; may be empty
     * @param gap follows them, and needs the source's epochs
     * @param obstacle why the batch after them cannot be copied
     */
    record Screened(
            ByteBuffer batches,
            Unconfirmed unconfirmed,
            @Nullable Gap gap,
            @Nullable String obstacle) {}

    private BatchScreen(Facts facts) {
        this.facts = facts;
        this.end = facts.ends().offset();
        this.epoch = facts.ends().lastEpoch();
    }

    static Screened screen(ByteBuffer records, Facts facts) {
        BatchScreen screen = new BatchScreen(facts);
        ByteBuffer bytes = records.slice();
        int at = 0;
        while (screen.obstacle == null && screen.gap == null && screen.isWhole(bytes, at)) {
            RecordBatch batch = RecordBatch.at(bytes, at);
            screen.onBatch(bytes, at, batch);
            at += batch.sizeBytes();
        }
        screen.endRun(bytes);
        return new Screened(joined(screen.pieces), screen.unconfirmed.build(), screen.gap, screen.obstacle);
    }

    static ByteBuffer joined(List<ByteBuffer> pieces) {
        if (pieces.size() == 1) {
            return pieces.getFirst();
        }
        ByteBuffer all = ByteBuffer.allocate(
                pieces.stream().mapToInt(ByteBuffer::remaining).sum());
        pieces.forEach(all::put);
        return all.flip();
    }

    private boolean isWhole(ByteBuffer bytes, int at) {
        if (bytes.limit() - at <= RecordBatch.MAGIC_AT || unconfirmed.isFull()) {
            return false;
        }
        byte magic = bytes.get(at + RecordBatch.MAGIC_AT);
        long size = (long) bytes.getInt(at + RecordBatch.LENGTH_AT) + RecordBatch.ENTRY_OVERHEAD_BYTES;
        if (magic == 0 || magic == 1) {
            return block("has message format " + magic + ", and only format 2 can be copied");
        }
        if (magic != RecordBatch.MAGIC || size < RecordBatch.HEADER_BYTES) {
            return block("is corrupt");
        }
        if (size > ProducedLimits.MAX_BATCH_BYTES) {
            return block("has " + size + " bytes, and the limit is " + ProducedLimits.MAX_BATCH_BYTES);
        }
        return size <= bytes.limit() - at;
    }

    private void onBatch(ByteBuffer bytes, int at, RecordBatch batch) {
        if (batch.partitionLeaderEpoch() == RecordBatch.NO_EPOCH) {
            batch.assign(batch.baseOffset(), Math.max(0, epoch));
        }
        if (at == 0 && facts.last() != null && batch.baseOffset() < end) {
            compare(batch, facts.last());
        }
        if (obstacle != null || (at == 0 && facts.rereadsLast() && batch.lastOffset() == end - 1)) {
            return;
        }
        boolean isUsual = batch.baseOffset() == end
                && batch.partitionLeaderEpoch() == epoch
                && facts.ends().vouchFor(epoch, end)
                && !mayBeElsewhere(bytes, at, batch);
        boolean isPossible = batch.baseOffset() <= Math.max(end, facts.ends().highWatermark());
        if (!isUsual && (!isPossible || !unconfirmed.isEmpty() || !facts.seen().contains(batch))) {
            unconfirmed.add(batch);
        }
        if (unconfirmed.isEmpty() && isCopyable(batch, at)) {
            take(bytes, at, batch);
        }
        end = batch.nextOffset();
        epoch = batch.partitionLeaderEpoch();
    }

    /** Whether a damaged offset may have moved the batch to the log's end: from before it, or from behind a gap. */
    private boolean mayBeElsewhere(ByteBuffer bytes, int at, RecordBatch batch) {
        int next = at + batch.sizeBytes();
        long following = bytes.limit() - next >= Long.BYTES
                ? bytes.getLong(next)
                : facts.ends().highWatermark();
        return following != batch.nextOffset() || (at == 0 && facts.rereadsLast());
    }

    private void compare(RecordBatch batch, Fingerprint last) {
        if (Fingerprint.isPristine(batch) && !Fingerprint.of(batch).equals(last)) {
            obstacle = "the source has another batch at offset " + (end - 1) + " than this mirror";
        }
    }

    private boolean isCopyable(RecordBatch batch, int at) {
        int own = batch.partitionLeaderEpoch();
        if (own < Math.max(0, epoch)) {
            // Without a topic id, this can be the first sign of another topic under the same name.
            return block("has leader epoch " + own + ", below the " + epoch
                    + " before it: the topic was created anew, or the source's log has falling epochs");
        }
        if (own > facts.ends().sourceEpoch()) {
            // KAFKA-18723
            return block("has a later epoch than its leader");
        }
        // A batch that is replaced never reaches the log's check.
        boolean isChecked = facts.checksCrc() || batch.isControl() || batch.baseOffset() != end;
        if (isChecked
                && !BatchValidator.validateReplicated(batch.bytes(), 0, own).isValid()) {
            return block("is corrupt");
        }
        boolean mayOverlap = at == 0 && batch.lastOffset() >= end && (facts.isEmpty() || batch.recordCount() == 0);
        if (batch.baseOffset() < end && !mayOverlap) {
            return block("overlaps the batch before it");
        }
        if (batch.baseOffset() - end > Gap.MAX_OFFSETS) {
            return block("follows a gap of over " + Gap.MAX_OFFSETS + " offsets");
        }
        if (facts.mayHaveMissed() && (batch.baseOffset() > end || Fingerprint.hasLostRecords(batch))) {
            return block("was compacted while this mirror was behind by more than delete.retention.ms, so tombstones"
                    + " and markers may be missing");
        }
        return true;
    }

    private void take(ByteBuffer bytes, int at, RecordBatch batch) {
        if (batch.baseOffset() > end) {
            endRun(bytes);
            Gap before = new Gap(end, epoch, batch);
            if (!before.isFilled()) {
                gap = before;
                return;
            }
            pieces.addAll(before.placeholders());
        }
        boolean isForeign = batch.isControl()
                && batch.recordCount() > 0
                && MarkerBatch.in(batch).isEmpty();
        if (isForeign || (batch.baseOffset() < end && batch.recordCount() == 0)) {
            endRun(bytes);
            pieces.add(Placeholder.standingFor(batch)
                    .from(Math.max(end, batch.baseOffset()))
                    .bytes());
            return;
        }
        if (runStart == runEnd) {
            runStart = at;
        }
        runEnd = at + batch.sizeBytes();
    }

    private void endRun(ByteBuffer bytes) {
        if (runEnd > runStart) {
            pieces.add(bytes.slice(runStart, runEnd - runStart));
        }
        runStart = runEnd;
    }

    /** Behind an unconfirmed batch, the end that the reason would name may be wrong. */
    private boolean block(String what) {
        if (unconfirmed.isEmpty()) {
            obstacle = "the source's batch at offset " + end + " " + what;
        }
        return false;
    }
}
