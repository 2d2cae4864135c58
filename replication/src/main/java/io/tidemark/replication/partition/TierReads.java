package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.ReadResult;
import io.tidemark.replication.internal.tier.TierReader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One consumer's read that begins below the local start. It reads as a log does, and remembers what the tier said last. Not thread-safe. */
final class TierReads implements Function<ReadRequest, ReadResult> {
    /** The position of tiered batches: so far before the local ones that no fetch waits for more. */
    private static final long POSITION = -(1L << 40);

    /** The position of a fetch that waits for the tier: no append ends its wait. */
    static final long PENDING_POSITION = Long.MAX_VALUE;

    private final Log log;
    private final @Nullable TierReader reader;
    private TierReader.@Nullable Read last;

    /** @param reader null if the term has none yet */
    TierReads(Log log, @Nullable TierReader reader) {
        this.log = log;
        this.reader = reader;
    }

    /** Out of range stands for all that {@link #last} may be besides batches. */
    @Override
    public ReadResult apply(ReadRequest request) {
        long localStart = log.startOffset();
        if (request.offset() >= localStart) {
            last = null;
            return log.read(request);
        }
        last = reader == null ? new TierReader.Pending() : reader.read(request);
        return last instanceof TierReader.Batches found
                ? new ReadResult.Data(found.batches(), POSITION, localStart, log.end())
                : new ReadResult.OutOfRange(localStart, log.end().offset());
    }

    /** Null if the last read was local: the ones before it found only empty batches. */
    TierReader.@Nullable Read last() {
        return last;
    }
}
