package io.tidemark.server.lag;

import io.tidemark.groups.GroupCoordinator.Summary;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.TopicPartition;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;

/** Finds the committed offsets that have outlived their records. Such a group can skip what is written there next. Pure. */
final class OffsetsBeyondEnd {
    private OffsetsBeyondEnd() {}

    /**
     * @param lags of every position, measured after the offsets were read
     * @param isMirror a position in a mirror may wait for records that are not copied yet
     */
    static List<Finding> find(
            SortedMap<String, Summary> groups, Map<Position, Lag> lags, Predicate<TopicPartition> isMirror) {
        List<Finding> found = new ArrayList<>();
        groups.forEach((group, summary) -> {
            for (Position position : Position.of(summary.offsets())) {
                Lag lag = Objects.requireNonNull(lags.get(position));
                boolean isBeyond = lag.error() == ErrorCode.NONE && position.offset() > lag.highWatermark();
                if (isBeyond && !isMirror.test(position.partition()) && found.size() < LagSample.MAX_ROWS) {
                    found.add(finding(Escapes.shellWord(group), position, lag.highWatermark()));
                }
            }
        });
        return List.copyOf(found);
    }

    private static Finding finding(String group, Position position, long end) {
        String partition =
                position.partition().topic() + "/" + position.partition().partition();
        return new Finding(
                Finding.Kind.OFFSET_BEYOND_END,
                partition,
                "group " + group + " has committed offset " + position.offset() + " of " + partition
                        + ", which ends at " + end + ", so it may skip new records; stop its consumers and run:"
                        + " tidemark group seek " + group + " --topic " + partition + " --to " + end
                        + " (or an earlier offset, if records were written since the loss)");
    }
}
