package io.tidemark.core.log;

import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.core.log.segment.BatchScan;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a log's stored batches to producer states, from a snapshot on. A corrupt batch is applied by its header, which is most likely
 * intact, and makes its segment a {@linkplain #suspects() suspect}. But it opens no transaction and commits none, because a flipped bit
 * there would block or mislead readers.
 */
final class ProducerReplay {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerReplay.class);

    private final LogView view;
    private final ProducerStates producers;
    private final long firstTrustedOffset;
    private final Set<Segment> suspects = new LinkedHashSet<>();
    private long nextOffset;

    /**
     * Sets the states to the snapshot; without one, the replay begins with the first segment.
     *
     * @param firstTrustedOffset from here on, only batches that open or end a transaction are read beyond their headers
     */
    ProducerReplay(
            LogView view, ProducerStates producers, Optional<ProducerSnapshot> snapshot, long firstTrustedOffset) {
        this.view = view;
        this.firstTrustedOffset = firstTrustedOffset;
        this.producers = producers;
        this.nextOffset = snapshot.map(ProducerSnapshot::endOffset)
                .orElse(view.segments().first().base());
        producers.clear();
        snapshot.ifPresent(producers::restore);
    }

    /** The batches below this are applied. */
    long nextOffset() {
        return nextOffset;
    }

    /** The segments in which a CRC was wrong or the offsets did not follow each other. The states may be wrong if one is corrupt. */
    List<Segment> suspects() {
        return List.copyOf(suspects);
    }

    /** Goes on to {@code endOffset}, the base of a segment or the end of the log, and passes on each aborted transaction. */
    void upTo(long endOffset, AbortIndex.Sink aborted) throws IOException {
        Segment segment = nextOffset < endOffset ? view.segments().startFor(nextOffset) : null;
        while (segment != null && segment.base() < endOffset) {
            Segment current = segment;
            segment.scanSound(segment.scanStart(nextOffset), scan -> replay(current, scan, endOffset, aborted));
            if (nextOffset != Math.min(endOffset, view.upperOffset(segment))) {
                suspects.add(segment);
            }
            segment = view.segments().after(segment.base());
        }
        skipTo(endOffset);
    }

    private boolean replay(Segment segment, BatchScan scan, long endOffset, AbortIndex.Sink aborted)
            throws IOException {
        long fromOffset = nextOffset;
        while (scan.next()) {
            RecordBatch batch = scan.header();
            if (batch.lastOffset() >= endOffset) {
                continue;
            }
            if (batch.baseOffset() > nextOffset) {
                suspects.add(segment);
            }
            skipTo(batch.baseOffset());
            nextOffset = Math.max(nextOffset, batch.nextOffset());
            AbortIndex.Entry entry = batch.baseOffset() >= fromOffset ? apply(segment, scan) : null;
            if (entry != null) {
                aborted.accept(entry);
            }
        }
        return true;
    }

    /**
     * A power loss can take the end of a log whose start offset had already passed it. The batches in that gap are never fetched again,
     * and no record in front of it is read.
     */
    private void skipTo(long offset) {
        if (offset > nextOffset && offset <= view.startOffset()) {
            producers.onGap();
        }
        nextOffset = Math.max(nextOffset, offset);
    }

    private AbortIndex.@Nullable Entry apply(Segment segment, BatchScan scan) throws IOException {
        RecordBatch batch = scan.header();
        long position = segment.startPosition() + scan.position();
        boolean isOpen = batch.isTransactional() && producers.hasOpenTransaction(batch.producerId());
        boolean opensOrEnds = batch.isControl() || (batch.isTransactional() && !isOpen);
        boolean isCorrupt = (opensOrEnds || batch.baseOffset() < firstTrustedOffset) && !scan.isCrcValid();
        if (isCorrupt) {
            suspects.add(segment);
        }
        if (!batch.isControl()) {
            return opensOrEnds && isCorrupt ? null : producers.onAppended(batch, position);
        }
        if (!isCorrupt) {
            return batch.sizeBytes() <= MarkerBatch.MAX_BYTES ? producers.onAppended(scan.whole(), position) : null;
        }
        if (!isOpen) {
            return null;
        }
        // Left open, the transaction would share the outcome of the producer's next one.
        LOG.error("the marker at offset {} of {} is damaged; treating it as an abort", batch.baseOffset(), segment);
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch());
        return producers.onMarker(batch, new TxnMarker(producer, false, -1, TxnMarker.NO_NUMBER));
    }
}
