package io.tidemark.server.api;

import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.OffsetLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Looks up where partitions start, end, or reach a time. */
public final class OffsetsApi {
    private final OffsetsPort ends;
    private final TimeOffsetsPort times;
    private final EpochEndsPort epochs;

    public OffsetsApi(OffsetsPort ends, TimeOffsetsPort times, EpochEndsPort epochs) {
        this.ends = ends;
        this.times = times;
        this.epochs = epochs;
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

    /** The high watermark or last stable offset, as {@link #list} gives it. Needs DESCRIBE on the topic. */
    public OffsetLookup latest(
            Caller caller, TopicPartition partition, @Nullable TopicId topicId, Isolation isolation) {
        return Objects.requireNonNull(withoutSearch(
                caller, new OffsetQuery(partition, topicId, -1, OffsetQuery.Position.LATEST, 0, isolation)));
    }

    /**
     * Finds where a leader epoch ends. Needs DESCRIBE on the topic.
     *
     * @param clientLeaderEpoch that the client knows, or -1
     */
    public OffsetLookup endOfEpoch(Caller caller, TopicPartition partition, int epoch, int clientLeaderEpoch) {
        if (caller.refusal(Access.Operation.DESCRIBE, partition.topic()).isPresent()) {
            return refused(ErrorCode.AUTHORIZATION_FAILED);
        }
        return clientLeaderEpoch < -1
                ? refused(ErrorCode.INVALID_REQUEST)
                : epochs.endOf(partition, epoch, clientLeaderEpoch);
    }

    /** For a protocol that refuses the whole request if {@link #list} would refuse one of its topics. */
    public void authorizeAll(Caller caller, List<String> topics) throws NotAuthorizedException {
        for (String topic : topics) {
            NotAuthorizedException.throwIfPresent(caller.refusal(Access.Operation.DESCRIBE, topic));
        }
    }

    private @Nullable OffsetLookup withoutSearch(Caller caller, OffsetQuery query) {
        if (caller.refusal(Access.Operation.DESCRIBE, query.partition().topic()).isPresent()) {
            return refused(ErrorCode.AUTHORIZATION_FAILED);
        }
        if (query.problem().isPresent()) {
            return refused(ErrorCode.INVALID_REQUEST);
        }
        return switch (query.position()) {
            case EARLIEST ->
                ends.lookup(query.partition(), query.topicId(), OffsetLookup.Which.EARLIEST, query.leaderEpoch());
            case LATEST ->
                ends.lookup(
                        query.partition(),
                        query.topicId(),
                        OffsetLookup.Which.endFor(query.isolation()),
                        query.leaderEpoch());
            case TIMESTAMP, MAX_TIMESTAMP -> null;
        };
    }

    private static OffsetLookup refused(ErrorCode error) {
        return new OffsetLookup.Refused(error, -1, -1);
    }
}
