package io.tidemark.server.api;

import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.Links;
import io.tidemark.replication.partition.OffsetLookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Looks up where partitions start, end, or reach a time. */
public final class OffsetsApi {
    private final OffsetLookups lookups;
    private final EpochEndsPort epochs;
    private final Waits waits;

    /** Has the last word on lookups whose result is not available yet. */
    @FunctionalInterface
    public interface Waits {
        /** @param answer given one lookup for each query, in order, exactly once, on any thread */
        void complete(
                List<OffsetQuery> queries,
                List<OffsetLookup> first,
                Duration timeout,
                BooleanSupplier isWanted,
                Consumer<List<OffsetLookup>> answer);
    }

    /** Repeats no lookup. */
    public OffsetsApi(OffsetsPort ends, TimeOffsetsPort times, EpochEndsPort epochs) {
        this(ends, times, epochs, (queries, first, timeout, isWanted, answer) -> answer.accept(first));
    }

    public OffsetsApi(OffsetsPort ends, TimeOffsetsPort times, EpochEndsPort epochs, Waits waits) {
        this.lookups = new OffsetLookups(ends, times);
        this.epochs = epochs;
        this.waits = waits;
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
        listWithin(caller, queries, Duration.ZERO, isWanted, callback);
    }

    /**
     * As {@link #list}.
     *
     * @param timeout how long to wait for a tier; zero or less for as long as a search may take
     */
    public void listWithin(
            Caller caller,
            List<OffsetQuery> queries,
            Duration timeout,
            BooleanSupplier isWanted,
            Consumer<List<OffsetLookup>> callback) {
        PartOrder<OffsetLookup> order = new PartOrder<>();
        List<OffsetQuery> accepted = new ArrayList<>();
        for (OffsetQuery query : queries) {
            OffsetLookup refusal = refusal(caller, query);
            if (refusal == null) {
                order.accepted();
                accepted.add(query);
            } else {
                order.completed(refusal);
            }
        }
        Duration patience = timeout.isNegative() || timeout.isZero() ? TimeSearches.LONGEST : timeout;
        lookups.run(
                accepted,
                isWanted,
                first -> waits.complete(
                        accepted, first, patience, isWanted, found -> callback.accept(order.merge(found))));
    }

    /** The high watermark or last stable offset, as {@link #list} gives it. Needs DESCRIBE on the topic. */
    public OffsetLookup latest(
            Caller caller, TopicPartition partition, @Nullable TopicId topicId, Isolation isolation) {
        OffsetQuery query = new OffsetQuery(partition, topicId, -1, OffsetQuery.Position.LATEST, 0, isolation);
        OffsetLookup refusal = refusal(caller, query);
        return refusal != null ? refusal : Objects.requireNonNull(lookups.withoutSearch(query));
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
        if (clientLeaderEpoch < -1) {
            return refused(ErrorCode.INVALID_REQUEST);
        }
        // A cut-over asks like this for the log end. A consumer of a mirror means the source's epoch of that number.
        return epoch == clientLeaderEpoch && caller.clientId().equals(Links.CLIENT_ID)
                ? epochs.logEndIn(partition, epoch)
                : epochs.endOf(partition, epoch, clientLeaderEpoch);
    }

    /** For a protocol that refuses the whole request if {@link #list} would refuse one of its topics. */
    public void authorizeAll(Caller caller, List<String> topics) throws NotAuthorizedException {
        for (String topic : topics) {
            NotAuthorizedException.throwIfPresent(caller.refusal(Access.Operation.DESCRIBE, topic));
        }
    }

    private static @Nullable OffsetLookup refusal(Caller caller, OffsetQuery query) {
        if (caller.refusal(Access.Operation.DESCRIBE, query.partition().topic()).isPresent()) {
            return refused(ErrorCode.AUTHORIZATION_FAILED);
        }
        return query.problem().isPresent() ? refused(ErrorCode.INVALID_REQUEST) : null;
    }

    private static OffsetLookup refused(ErrorCode error) {
        return new OffsetLookup.Refused(error, -1, -1);
    }
}
