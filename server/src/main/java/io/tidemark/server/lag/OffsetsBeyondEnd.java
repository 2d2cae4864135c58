package io.tidemark.server.lag;

import io.tidemark.groups.GroupCoordinator.Summary;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the committed offsets that have outlived their records. Such a group can skip what is written there next, so an offset stays
 * reported when its partition has grown past it, until the group commits again. Not thread-safe.
 */
final class OffsetsBeyondEnd {
    /** At most one entry for each of the last findings. */
    private Map<Key, Sighting> sightings = new HashMap<>();

    private record Key(String group, Position position) {}

    /**
     * @param commitTimeMs of the last commit that was seen beyond the end
     * @param end the lowest that was seen below it: the group has read no record from there on
     */
    private record Sighting(long commitTimeMs, long end) {}

    /** @param lags of every position, measured after the offsets were read */
    List<Finding> find(
            SortedMap<String, Summary> groups,
            Map<Position, Lag> lags,
            Function<TopicPartition, MirrorState> mirrors,
            Predicate<Position> hasFutureEpoch) {
        Map<Key, Sighting> next = new HashMap<>();
        List<Finding> found = new ArrayList<>();
        groups.forEach((group, summary) -> {
            for (Position position : Position.of(summary.offsets())) {
                if (found.size() == LagSample.MAX_ROWS) {
                    return;
                }
                Key key = new Key(group, position);
                Offset offset = Objects.requireNonNull(summary.offsets().get(position.partition()));
                Lag lag = Objects.requireNonNull(lags.get(position));
                Sighting sighting = after(sightings.get(key), offset, end(lag, summary));
                // This broker's metadata may be behind, so the leader must not know the epoch either.
                if (lag.error() == ErrorCode.NONE && lag.epochEnd() == Lag.UNKNOWN && hasFutureEpoch.test(position)) {
                    found.add(futureEpoch(Escapes.shellWord(group), position));
                } else if (sighting != null && !awaitsCopy(offset, mirrors.apply(position.partition()))) {
                    next.put(key, sighting);
                    found.add(finding(Escapes.shellWord(group), position, sighting.end()));
                }
            }
        });
        sightings = next;
        return List.copyOf(found);
    }

    /**
     * The end of the committed epoch also shows a loss that new records have covered. It counts only for a stopped group, since a client
     * may go on committing the epoch that it started with.
     */
    private static long end(Lag lag, Summary group) {
        if (lag.error() != ErrorCode.NONE) {
            return Long.MAX_VALUE;
        }
        return group.members() == 0 && lag.epochEnd() != Lag.UNKNOWN
                ? Math.min(lag.epochEnd(), lag.highWatermark())
                : lag.highWatermark();
    }

    private static @Nullable Sighting after(@Nullable Sighting last, Offset offset, long end) {
        if (offset.offset() > end) {
            return new Sighting(offset.commitTimeMs(), last == null ? end : Math.min(last.end(), end));
        }
        return last != null && last.commitTimeMs() == offset.commitTimeMs() ? last : null;
    }

    /** An own offset among those that a reset has removed does not: its coordinator has missed the reset. */
    private static boolean awaitsCopy(Offset offset, MirrorState mirror) {
        return mirror.isMirror() && (offset.isCopied() || offset.offset() > mirror.removedBelow());
    }

    private static Finding finding(String group, Position position, long end) {
        String partition = name(position.partition());
        return new Finding(
                Finding.Kind.OFFSET_BEYOND_END,
                partition,
                "group " + group + " has committed offset " + position.offset() + " of " + partition
                        + ", which ended at " + end + ", so it may skip new records; stop its consumers and run:"
                        + " tidemark group seek " + group + " --topic " + partition + " --to " + end
                        + " (or an earlier offset, if records were written since the loss)");
    }

    /** Kafka's Java consumer ignores all metadata below the epoch of its committed offset, so it finds no leader. */
    private static Finding futureEpoch(String group, Position position) {
        String partition = name(position.partition());
        return new Finding(
                Finding.Kind.OFFSET_BEYOND_END,
                partition,
                "group " + group + " has committed offset " + position.offset() + " of " + partition
                        + " with leader epoch " + position.leaderEpoch() + ", which the partition has not reached,"
                        + " so it may read nothing or skip records; if the topic was deleted and created again,"
                        + " stop the group's consumers and run: tidemark group seek " + group + " --topic " + partition
                        + " --to earliest");
    }

    private static String name(TopicPartition partition) {
        return partition.topic() + "/" + partition.partition();
    }
}
