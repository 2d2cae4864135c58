package io.tidemark.cli.mirror;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A topic of a link. Pure.
 *
 * @param partitions at least one
 */
public record TopicRow(String name, List<PartitionRow> partitions) {
    /** The first of those in the most urgent state. */
    public PartitionRow worst() {
        return partitions.stream()
                .min(Comparator.comparing(PartitionRow::state))
                .orElseThrow();
    }

    /** Empty unless that of each partition is known: a part of the sum would look like a smaller lag. */
    public Optional<Long> lagOffsets() {
        return partitions.stream().allMatch(each -> each.lagOffsets().isPresent())
                ? partitions.stream()
                        .flatMap(each -> each.lagOffsets().stream())
                        .reduce(TopicRow::sum)
                : Optional.empty();
    }

    /** The greatest that is known. */
    public Optional<Duration> age() {
        return partitions.stream().flatMap(each -> each.age().stream()).max(Comparator.naturalOrder());
    }

    public long skippedOffsets() {
        return partitions.stream()
                .mapToLong(each -> each.agreed().skippedOffsets())
                .reduce(0, TopicRow::sum);
    }

    /** A source may claim any offset. */
    private static long sum(long one, long other) {
        return one + other < 0 ? Long.MAX_VALUE : one + other;
    }
}
