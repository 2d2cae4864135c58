package io.tidemark.server.txn;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Which open writes one broker's transaction coordinator will send a marker for.
 *
 * @param loadedPartitions how many partitions of the transaction topic it speaks for
 * @param stableEnds of the writes' partitions that the broker leads
 */
public record Claims(int loadedPartitions, List<OpenWrite> claimed, List<StableEnd> stableEnds) {
    /** Of a broker that did not respond. */
    public static final Claims NONE = new Claims(0, List.of(), List.of());

    public Claims {
        claimed = List.copyOf(claimed);
        stableEnds = List.copyOf(stableEnds);
    }

    /** @param open the transactions of those partitions */
    public static Claims of(
            int loadedPartitions, List<TxnDescription> open, List<OpenWrite> writes, List<StableEnd> stableEnds) {
        Map<Long, SortedSet<TopicPartition>> byProducer = new HashMap<>();
        open.forEach(each -> byProducer.put(each.producer().id(), each.partitions()));
        return new Claims(
                loadedPartitions,
                writes.stream()
                        .filter(write -> byProducer
                                .getOrDefault(write.producerId(), Collections.emptySortedSet())
                                .contains(write.partition()))
                        .toList(),
                stableEnds);
    }
}
