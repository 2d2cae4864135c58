package io.tidemark.mirror.cutover;

import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.LogEnds.EpochEnd;
import io.tidemark.model.mirror.SourceEnds;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Decides whether a topic may become a mirror of the cluster that has taken over from it, and where it is truncated first. Pure. */
public final class Reversal {
    private Reversal() {}

    /** Asks one side for the ends of epochs. The result has every partition. */
    @FunctionalInterface
    public interface Epochs {
        SortedMap<TopicPartition, EpochEnd> endsOf(SortedMap<TopicPartition, Integer> epochs);
    }

    /** Whether the other side's topic was a mirror of this one, and was switched after this one last was. */
    public static boolean hasTakenOver(SourceEnds.Topic other, UUID ownId, MirrorState own) {
        return other.takeover()
                .filter(takeover -> takeover.formerTopicId().equals(ownId))
                .filter(takeover -> !own.isSwitched() || own.firstOwnEpoch() < takeover.firstOwnEpoch())
                .isPresent();
    }

    /** @param other from {@link EndsQuery#takeovers} */
    public static Optional<String> refusal(SourceEnds.Topic other, UUID ownId, MirrorState own, int partitions) {
        if (!other.problem().isEmpty()) {
            return Optional.of(other.problem());
        }
        if (!hasTakenOver(other, ownId, own)) {
            return Optional.of("the other cluster has not taken it over from this one"
                    + other.takeover()
                            .map(takeover -> takeover.formerTopicId().equals(ownId)
                                    ? ": this one has taken it back since"
                                    : ", but from a topic with another id")
                            .orElse(""));
        }
        return other.partitions().size() < partitions
                ? Optional.of("it has " + partitions + " partitions here, and "
                        + other.partitions().size() + " in the other cluster")
                : Optional.empty();
    }

    /**
     * Whether the other side still knows where it switched. Retention moves the start of the oldest epoch up to the log start, and records
     * that were written only here would then stay below it. That is harmless if there are none here.
     */
    public static boolean isSwitchKnown(int firstOwnEpoch, LogEnds other, LogEnds own) {
        EpochEnd copied = other.epochEnd();
        boolean isExact =
                copied.epoch() < firstOwnEpoch - 1 || copied.offset() > other.startOffset() || other.startOffset() == 0;
        return copied.offset() >= 0 && (isExact || own.startOffset() == own.endOffset());
    }

    /**
     * Where the two logs stop being equal. That is where the other side switched, unless this side has lost records below it and written
     * others in their place. As between a leader and its follower, the sides ask each other until both have the same epoch (KIP-279).
     *
     * @param copied the other side's end of the last epoch that it copied
     */
    public static SortedMap<TopicPartition, Long> commonEnds(
            SortedMap<TopicPartition, EpochEnd> copied, Epochs own, Epochs other) {
        SortedMap<TopicPartition, Long> ends = new TreeMap<>();
        SortedMap<TopicPartition, Integer> open = new TreeMap<>();
        copied.forEach((partition, end) -> {
            ends.put(partition, end.offset());
            open.put(partition, end.epoch());
        });
        for (boolean isOwnTurn = true; !open.isEmpty(); isOwnTurn = !isOwnTurn) {
            SortedMap<TopicPartition, Integer> asked = new TreeMap<>(open);
            open.clear();
            (isOwnTurn ? own : other).endsOf(asked).forEach((partition, found) -> {
                if (found.offset() >= 0) {
                    ends.merge(partition, found.offset(), Math::min);
                }
                if (found.epoch() >= 0 && found.epoch() < asked.getOrDefault(partition, -1)) {
                    open.put(partition, found.epoch());
                }
            });
        }
        return ends;
    }
}
