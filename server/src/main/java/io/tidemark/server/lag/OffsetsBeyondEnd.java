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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the committed offsets that have outlived their records. Such a group can skip what is written there next, so an offset stays
 * reported when its partition has grown past it, until the group commits again. Not thread-safe.
 */
final class OffsetsBeyondEnd {
    /** One entry for each of the last findings. */
    private Map<Key, Sighting> sightings = new HashMap<>();

    private record Key(String group, Position position) {}

    /**
     * @param commitTimeMs of the last commit that was seen beyond the end
     * @param end the lowest that was seen below it: the group has read no record from there on
     */
    private record Sighting(long commitTimeMs, long end) {}

    /** @param lags of every position, measured after the offsets were read */
    List<Finding> find(
            SortedMap<String, Summary> groups, Map<Position, Lag> lags, Function<TopicPartition, MirrorState> mirrors) {
        Map<Key, Sighting> next = new LinkedHashMap<>();
        groups.forEach((group, summary) -> {
            for (Position position : Position.of(summary.offsets())) {
                Key key = new Key(group, position);
                Offset offset = Objects.requireNonNull(summary.offsets().get(position.partition()));
                long end = end(Objects.requireNonNull(lags.get(position)), summary);
                Sighting sighting = after(sightings.get(key), offset, end);
                if (sighting != null
                        && !awaitsCopy(offset, mirrors.apply(position.partition()))
                        && next.size() < LagSample.MAX_ROWS) {
                    next.put(key, sighting);
                }
            }
        });
        sightings = next;
        List<Finding> found = new ArrayList<>();
        next.forEach((key, seen) -> found.add(finding(Escapes.shellWord(key.group()), key.position(), seen.end())));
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
        String partition =
                position.partition().topic() + "/" + position.partition().partition();
        return new Finding(
                Finding.Kind.OFFSET_BEYOND_END,
                partition,
                "group " + group + " has committed offset " + position.offset() + " of " + partition
                        + ", which ended at " + end + ", so it may skip new records; stop its consumers and run:"
                        + " tidemark group seek " + group + " --topic " + partition + " --to " + end
                        + " (or an earlier offset, if records were written since the loss)");
    }
}
