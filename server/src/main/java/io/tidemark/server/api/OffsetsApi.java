package io.tidemark.server.api;

import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.replication.partition.OffsetLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Looks up where partitions start, end, or reach a time. */
public final class OffsetsApi {
    private final OffsetsPort ends;
    private final TimeOffsetsPort times;

    public OffsetsApi(OffsetsPort ends, TimeOffsetsPort times) {
        this.ends = ends;
        this.times = times;
    }

    /**
     * Needs DESCRIBE on each topic. A query without it gets AUTHORIZATION_FAILED, and one with a {@link OffsetQuery#problem}
     * INVALID_REQUEST.
     *
     * @param isWanted whether the caller still waits; thread-safe
     * @param callback given one lookup for each query, in order, exactly once, on any thread
     */
    public void list(
            Caller caller, List<OffsetQuery> queries, BooleanSupplier isWanted, Consumer<List<OffsetLookup>> callback) {
        PartOrder<OffsetLookup> order = new PartOrder<>();
        List<TimeOffsetsPort.Question> searches = new ArrayList<>();
        for (OffsetQuery query : queries) {
            OffsetLookup known = withoutSearch(caller, query);
            if (known == null) {
                order.accepted();
                searches.add(new TimeOffsetsPort.Question(
                        query.partition(), query.timestampMs(), query.leaderEpoch(), query.topicId()));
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

    /** For a protocol that refuses the whole request if {@link #list} would refuse one of its topics. */
    public void authorizeAll(Caller caller, List<String> topics) throws NotAuthorizedException {
        for (String topic : topics) {
            NotAuthorizedException.throwIfPresent(caller.refusal(Access.Operation.DESCRIBE, topic));
        }
    }

    private @Nullable OffsetLookup withoutSearch(Caller caller, OffsetQuery query) {
        if (caller.refusal(Access.Operation.DESCRIBE, query.partition().topic()).isPresent()) {
            return new OffsetLookup.Refused(ErrorCode.AUTHORIZATION_FAILED, -1, -1);
        }
        if (query.problem().isPresent()) {
            return new OffsetLookup.Refused(ErrorCode.INVALID_REQUEST, -1, -1);
        }
        return switch (query.position()) {
            case EARLIEST -> ends.lookup(query.partition(), query.topicId(), OffsetLookup.Which.EARLIEST, query.leaderEpoch());
            case LATEST -> ends.lookup(query.partition(), query.topicId(), OffsetLookup.Which.LATEST, query.leaderEpoch());
            case TIMESTAMP -> null;
        };
    }
}
