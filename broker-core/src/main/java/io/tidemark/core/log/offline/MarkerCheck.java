package io.tidemark.core.log.offline;

import io.tidemark.core.log.segment.AbortIndex;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.TxnMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Follows the transactions of a log, and compares its markers with the abort index of each segment. */
final class MarkerCheck implements CrossCheck {
    private static final String REBUILD = "stop the broker and delete the .aborts file: the next start rebuilds it";

    private final VerifyRun run;
    private final Map<Long, Long> openSince = new HashMap<>();

    /** The entries of the present segment whose marker has not come yet, by its offset. */
    private final SortedMap<Long, AbortedTxn> listed = new TreeMap<>();

    private @Nullable Path index;
    private boolean isIndexUsable;
    private @Nullable Path directory;

    MarkerCheck(VerifyRun run) {
        this.run = run;
    }

    /** Before the batches of each segment whose base is known. */
    void beginSegment(SegmentFiles files) throws IOException {
        endSegment();
        Path file = files.aborts();
        index = file;
        isIndexUsable = run.io().exists(file) && read(file, files.base());
    }

    /** Checks an abort index whose segment is not there. */
    static void alone(VerifyRun run, Path file) throws IOException {
        new MarkerCheck(run).read(file, OfflineTarget.baseOf(file).orElseThrow());
    }

    /** Returns whether the file is undamaged. */
    private boolean read(Path file, long base) throws IOException {
        run.countFile();
        AbortIndex.Content content = AbortIndex.read(
                run.io(), file, base, entry -> listed.put(entry.txn().markerOffset(), entry.txn()));
        if (content.damaged()) {
            run.found(Finding.ofFile(
                    file, "the abort index is damaged after " + content.entries() + " entries", REBUILD));
        }
        return !content.damaged();
    }

    @Override
    public void onBatch(Path logFile, StoredBatch batch) {
        if (!batch.isCrcValid()) {
            listed.remove(batch.baseOffset());
        } else if (batch.marker().isPresent()) {
            onMarker(batch.marker().get(), batch.baseOffset());
        } else if (batch.kind() == StoredBatch.Kind.TRANSACTIONAL) {
            directory = OfflineTarget.directoryOf(logFile);
            openSince.putIfAbsent(batch.producer().producerId(), batch.baseOffset());
        } else if (batch.kind() == StoredBatch.Kind.CONTROL) {
            run.found(new Finding(
                    logFile,
                    batch.position(),
                    batch.baseOffset(),
                    "the control batch holds no commit or abort marker",
                    SegmentCheck.DAMAGED));
        }
    }

    private void onMarker(TxnMarker marker, long offset) {
        long producerId = marker.producer().id();
        Long firstOffset = openSince.remove(producerId);
        AbortedTxn entry = listed.remove(offset);
        if (entry != null && (marker.commit() || entry.producerId() != producerId)) {
            mismatch("its entry for offset " + offset + " does not match the marker there");
        } else if (!marker.commit() && firstOffset != null && (entry == null || entry.firstOffset() > firstOffset)) {
            // An entry may begin earlier: compaction and retention remove a transaction's first records.
            mismatch("it lacks the transaction of producer " + producerId + " from offset " + firstOffset
                    + ", which the marker at " + offset + " aborts");
        }
    }

    @Override
    public void onEnd(long endOffset) {
        endSegment();
        openSince.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .ifPresent(oldest -> run.cannotKnow(
                        "whether open transactions are hanging: " + directory + " has " + openSince.size()
                                + "; the oldest is of producer " + oldest.getKey()
                                + " and begins at offset " + oldest.getValue()));
    }

    private void endSegment() {
        if (!listed.isEmpty()) {
            mismatch("there is no marker for its entry at offset " + listed.firstKey());
        }
        listed.clear();
    }

    private void mismatch(String what) {
        if (index != null && isIndexUsable) {
            run.found(Finding.ofFile(index, "the abort index is wrong: " + what, REBUILD));
        } else if (index != null) {
            run.cannotKnow(
                    "the aborted transactions: " + index + " is missing or damaged (the next start rebuilds it)");
        }
    }
}
