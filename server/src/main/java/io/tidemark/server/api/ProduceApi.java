package io.tidemark.server.api;

import io.tidemark.coordination.broker.ProducerIds;
import io.tidemark.model.Access;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Appends records and allocates producer ids. */
public final class ProduceApi {
    private static final int MAX_TIMEOUT_MS = 10 * 60_000;

    private final ProducePort handler;
    private final ProducerIdSource producerIds;
    private final Refusals refusals;

    /** {@code ProduceHandler::onRefused}. */
    @FunctionalInterface
    public interface Refusals {
        void onRefused(Produce.Origin origin, Produce.Part part, ErrorCode error);
    }

    /** For a handler that keeps no record of refused batches. */
    public ProduceApi(ProducePort handler, ProducerIdSource producerIds) {
        this(handler, producerIds, (origin, part, error) -> {});
    }

    public ProduceApi(ProducePort handler, ProducerIdSource producerIds, Refusals refusals) {
        this.refusals = refusals;
        this.handler = handler;
        this.producerIds = producerIds;
    }

    /**
     * Needs WRITE on each topic, which must not be internal, and on the transactional id if there is one. A refused
     * part does not affect the others.
     *
     * @param callback called exactly once, on any thread, with one result for each part, in order
     * @return cancels the wait if the caller goes away; {@code callback} is then not called
     */
    public Cancellable produce(Caller caller, Produce.Request request, Consumer<List<Produce.Result>> callback) {
        PartOrder<Produce.Result> order = new PartOrder<>();
        List<Produce.Part> accepted = new ArrayList<>(request.parts().size());
        PartError ofAll = checkTransaction(caller, request);
        long sizeBytes = 0;
        for (Produce.Part part : request.parts()) {
            sizeBytes += part.batches().remaining();
            PartError refusal = ofAll != null ? ofAll : check(caller, request, part);
            if (refusal == null) {
                order.accepted();
                accepted.add(part);
            } else {
                order.completed(
                        new Produce.Result(part.partition(), refusal.error(), refusal.message(), -1, -1, -1, -1));
            }
        }
        caller.throttle().produced(sizeBytes);
        if (accepted.isEmpty()) {
            callback.accept(order.merge(List.of()));
            return () -> {};
        }
        return handler.produce(
                new Produce.Request(
                        request.acks(),
                        Math.min(MAX_TIMEOUT_MS, request.timeoutMs()),
                        accepted,
                        request.origin(),
                        request.transaction()),
                results -> callback.accept(order.merge(results)));
    }

    /** The error for a part that a transport cannot decode. A missing right takes precedence over {@code malformed}. */
    public PartError refuse(Caller caller, String topic, PartError malformed) {
        return Objects.requireNonNullElse(PartError.unauthorized(caller, Access.Operation.WRITE, topic), malformed);
    }

    /**
     * Notes that a Kafka client's batch was refused because this broker does not know its topic id. If the topic arrives next, the batches
     * in flight behind it must not overtake it. Does nothing unless the caller {@linkplain Caller#mayHaveProducerId may have a producer id}.
     */
    public void onUnknownTopicId(Caller caller, TopicId id, int index, ByteBuffer batches) {
        if (index >= 0 && caller.mayHaveProducerId()) {
            // A part that has an id is remembered by that, so any name will do.
            var part = new Produce.Part(new TopicPartition("?", index), -1, batches, id);
            refusals.onRefused(Produce.Origin.KAFKA, part, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    /** Needs {@link Caller#mayHaveProducerId}. {@code callback} is called exactly once, on any thread. */
    public void initProducerId(Caller caller, Consumer<ProducerIds.Allocated> callback) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusalOfProducerId());
        producerIds.next(callback);
    }

    /** Null if the caller may write to the topic. */
    static @Nullable PartError refusalToWrite(Caller caller, String topic) {
        PartError denied = PartError.unauthorized(caller, Access.Operation.WRITE, topic);
        return denied == null && TopicNames.isInternal(topic)
                ? new PartError(ErrorCode.INVALID_TOPIC, "topic " + topic + " is internal: only brokers write to it")
                : denied;
    }

    private static @Nullable PartError checkTransaction(Caller caller, Produce.Request request) {
        Produce.Transaction transaction = request.transaction();
        if (transaction == null) {
            return null;
        }
        return TransactionApi.refusal(caller, Access.Operation.WRITE, transaction.id())
                .map(refusal -> new PartError(refusal.error(), refusal.message()))
                .orElse(null);
    }

    private static @Nullable PartError check(Caller caller, Produce.Request request, Produce.Part part) {
        PartError refusal = refusalToWrite(caller, part.partition().topic());
        if (refusal != null) {
            return refusal;
        }
        if (part.leaderEpoch() < -1) {
            return PartError.invalid("leader_epoch must not be below -1");
        }
        return request.timeoutMs() < 0 ? PartError.invalid("timeout_ms must not be negative") : null;
    }
}
