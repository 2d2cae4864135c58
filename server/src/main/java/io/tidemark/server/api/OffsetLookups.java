package io.tidemark.server.api;

import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.OffsetLookup.Which;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes one attempt at valid queries that their caller may ask. Thread-safe. */
record OffsetLookups(OffsetsPort ends, TimeOffsetsPort times) {
    /** @param callback given one lookup for each query, in order, exactly once, on any thread */
    void run(List<OffsetQuery> queries, BooleanSupplier isWanted, Consumer<List<OffsetLookup>> callback) {
        PartOrder<OffsetLookup> order = new PartOrder<>();
        List<TimeOffsetsPort.Question> searches = new ArrayList<>();
        for (OffsetQuery query : queries) {
            OffsetLookup known = withoutSearch(query);
            if (known == null) {
                order.accepted();
                long timestampMs = query.position() == OffsetQuery.Position.TIMESTAMP
                        ? query.timestampMs()
                        : TimeOffsetsPort.Question.LARGEST;
                searches.add(new TimeOffsetsPort.Question(
                        query.partition(), timestampMs, query.leaderEpoch(), query.topicId(), query.isolation()));
            } else {
                order.completed(known);
            }
        }
        if (searches.isEmpty()) {
            callback.accept(order.merge(List.of()));
        } else {
            times.search(searches, isWanted, found -> callback.accept(order.merge(found)));
        }
    }

    /** Null for a search. */
    @Nullable
    OffsetLookup withoutSearch(OffsetQuery query) {
        Which which = switch (query.position()) {
            case EARLIEST -> Which.EARLIEST;
            case LATEST -> Which.endFor(query.isolation());
            case LOCAL_START -> Which.LOCAL_START;
            case LAST_TIERED -> Which.LAST_TIERED;
            case TIER_END -> Which.TIER_END;
            case TIMESTAMP, MAX_TIMESTAMP -> null;
        };
        return which == null ? null : ends.lookup(query.partition(), query.topicId(), which, query.leaderEpoch());
    }
}
