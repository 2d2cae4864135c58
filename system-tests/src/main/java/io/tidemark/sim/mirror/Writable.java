package io.tidemark.sim.mirror;

import io.tidemark.model.Acks;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** A cluster as the producers of the run's topic see it. */
public interface Writable {
    /** The key and the value of a stalled write, for which no producer waits. */
    String STALLED = MirrorWorkload.PLAIN + "-stalled";

    /** What came of a write. */
    enum Outcome {
        ACKNOWLEDGED,
        /** It may be in the log. */
        UNKNOWN,
        /** The producer's sequence does not continue what the log has. */
        OUT_OF_ORDER
    }

    /** @param baseOffset only means something if the write is acknowledged */
    record Reply(Outcome outcome, long baseOffset) {
        public static final Reply UNKNOWN = new Reply(Outcome.UNKNOWN, -1);
    }

    /** Empty while it cannot give one. */
    void newProducerId(Consumer<OptionalLong> callback);

    /** Whether {@link #produce} takes transactional batches and markers. */
    boolean takesMarkers();

    void produce(int partition, ProducedBatch batch, Acks acks, Consumer<Reply> callback);
}
