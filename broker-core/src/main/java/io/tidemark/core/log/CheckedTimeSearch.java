package io.tidemark.core.log;

import io.tidemark.core.log.internal.RecordTimes;
import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.TimeRead;
import io.tidemark.core.log.segment.TimeRequest;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a search that has stumbled in a segment, with the reads of a consumer. They pass over damage below the log start, and have the log
 * remember any other, without which a leader would not hand over. Slow and seldom; takes no lock.
 */
final class CheckedTimeSearch {
    private static final int READ_BYTES = 32 << 10;

    private final LogState state;
    private final LogReader reader;
    private final LogExaminer examiner;

    CheckedTimeSearch(LogState state) {
        this.state = state;
        this.reader = new LogReader(state);
        this.examiner = new LogExaminer(state);
    }

    /**
     * As {@link Segment#search}; null if the log has changed meanwhile.
     *
     * @param truncations before the view was taken
     */
    @Nullable
    TimeRead search(LogView view, Segment segment, TimeRequest request, long truncations) throws IOException {
        long offset = Math.max(request.startOffset(), segment.base());
        long endOffset = Math.min(request.boundOffset(), view.upperOffset(segment));
        LogDamage known = state.health.notBefore(segment, offset);
        if (known != null) {
            throw new InvalidBatchException(known.message());
        }
        RecordTimes wanted = new RecordTimes(request.timestampMs(), request.startOffset(), request.boundOffset());
        while (offset < endOffset) {
            if (!request.isWanted().getAsBoolean()) {
                return new TimeRead(TimeRead.Outcome.GIVEN_UP, -1, -1);
            }
            ReadResult read =
                    reader.read(new ReadRequest(offset, READ_BYTES, endOffset, ReadRequest.Minimum.ONE_BATCH));
            if (read instanceof ReadResult.Corrupt corrupt) {
                throw new InvalidBatchException(corrupt.damage().message());
            }
            if (!(read instanceof ReadResult.Data data) || state.truncations() != truncations) {
                return null;
            }
            if (!data.batches().hasRemaining()) {
                break;
            }
            for (RecordBatch batch : RecordBatches.of(data.batches())) {
                // A read does not check what this process has written to the active segment.
                if (!batch.isCrcValid() || batch.nextOffset() <= offset) {
                    var _ = examiner.diagnose(view, segment, offset, truncations);
                    throw new InvalidBatchException("wrong CRC or offsets: " + batch);
                }
                LogRecord found = wanted.mayBeIn(batch) ? wanted.firstIn(batch) : null;
                if (found != null) {
                    return new TimeRead(TimeRead.Outcome.FOUND, found.offset(), found.timestampMs());
                }
                offset = batch.nextOffset();
            }
        }
        return new TimeRead(TimeRead.Outcome.NOT_HERE, -1, -1);
    }
}
