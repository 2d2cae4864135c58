package io.tidemark.sim.tier;

import io.tidemark.sim.check.BatchMark;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Every batch that was shown as committed in one partition. An offset is <em>contested</em> if it has had two, since one was lost and another
 * took its place. Pure.
 */
final class CommittedBatches {
    private final NavigableMap<Long, List<BatchMark>> byLastOffset = new TreeMap<>();
    private final List<BatchMark> contested = new ArrayList<>();

    void add(BatchMark batch) {
        if (contains(batch)) {
            return;
        }
        List<BatchMark> rivals = from(batch.baseOffset())
                .filter(other -> other.baseOffset() <= batch.lastOffset())
                .toList();
        if (!rivals.isEmpty()) {
            contested.addAll(rivals);
            contested.add(batch);
        }
        byLastOffset
                .computeIfAbsent(batch.lastOffset(), unseen -> new ArrayList<>())
                .add(batch);
    }

    boolean contains(BatchMark batch) {
        return endingAt(batch.lastOffset()).contains(batch);
    }

    List<BatchMark> endingAt(long lastOffset) {
        return byLastOffset.getOrDefault(lastOffset, List.of());
    }

    /** Those that reach the offset, by their last offsets. */
    Stream<BatchMark> from(long offset) {
        return byLastOffset.tailMap(offset, true).values().stream().flatMap(List::stream);
    }

    /** Whether any offset from the first to the last is. */
    boolean isContested(long first, long last) {
        return contested.stream().anyMatch(batch -> batch.baseOffset() <= last && batch.lastOffset() >= first);
    }
}
