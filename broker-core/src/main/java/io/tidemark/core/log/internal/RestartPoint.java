package io.tidemark.core.log.internal;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The state of a log at the end of its tier, from which a replica continues without the earlier batches.
 *
 * @param lastEpoch of the batch before {@code offset}; -1 if the tier has none
 * @param producers as {@link ProducerHistory#encode} gave them; empty if they are not known
 * @param open the transactions that begin below {@code offset} and end above it
 */
public record RestartPoint(long offset, int lastEpoch, ByteBuffer producers, List<Outcome> open) {
    /** How a producer's transaction ends. */
    public record Outcome(long producerId, boolean committed) {}

    /** A point of which only the position is known. */
    public static RestartPoint withoutProducers(long offset, int lastEpoch) {
        return new RestartPoint(offset, lastEpoch, ByteBuffer.allocate(0), List.of());
    }
}
