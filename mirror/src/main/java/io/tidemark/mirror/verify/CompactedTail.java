package io.tidemark.mirror.verify;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.model.mirror.LogEnds;

/**
 * Recognizes a source that has compacted away its last batches, as Kafka before 4.0 may in an idle partition (KAFKA-17076). Only a later
 * batch proves a gap, so the mirror stays below the source's end.
 */
public final class CompactedTail {
    private CompactedTail() {}

    /** Whether only a read can tell. */
    public static boolean isPossible(LocalEnds mirror, LogEnds source) {
        return mirror.isCompacted()
                && mirror.ends().isKnown()
                && source.isKnown()
                && mirror.ends().endOffset() < source.highWatermark();
    }

    /** Whether the source returns nothing between the mirror's end and its own. It blocks as the logs do. */
    public static boolean isFound(TopicPartition partition, LocalEnds mirror, LogEnds source, Logs logs) {
        if (!isPossible(mirror, source)) {
            return false;
        }
        long from = mirror.ends().endOffset();
        Digests read = logs.read(new Digests.Range(
                partition, Digests.Side.SOURCE, from, source.highWatermark(), Digests.Detail.BATCHES));
        return read.problem().isEmpty() && read.nextOffset() == from;
    }
}
