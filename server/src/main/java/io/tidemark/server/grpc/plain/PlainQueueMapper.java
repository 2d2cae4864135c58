package io.tidemark.server.grpc.plain;

import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.wire.v1.QueueAck;
import io.tidemark.wire.v1.QueueSubscription;
import io.tidemark.wire.v1.SubscribeQueueResponse;
import java.util.OptionalInt;
import java.util.TreeSet;

/** The messages of {@code SubscribeQueue}. An invalid request is a {@link MalformedRequestException}. */
final class PlainQueueMapper {
    private static final int MAX_RECORDS = 1_000;

    private PlainQueueMapper() {}

    static QueuePort.Selection selection(QueueSubscription wire, String host) {
        PlainGroupMapper.requireNames(wire.getGroup(), wire.getTopicsList());
        PlainMapper.require(
                wire.getClientId().length() <= PlainGroupMapper.MAX_ID_LENGTH,
                "client_id has at most " + PlainGroupMapper.MAX_ID_LENGTH + " characters");
        return new QueuePort.Selection(
                wire.getGroup(),
                new TreeSet<>(wire.getTopicsList()),
                PlainGroupMapper.clientId(wire.getClientId(), host),
                (int) ReadingCall.SLICE_BYTES,
                PlainGroupMapper.ackTimeout(wire.getAckTimeoutMs()));
    }

    static int maxRecords(QueueSubscription wire) {
        PlainMapper.require(
                wire.getMaxRecords() >= 0 && wire.getMaxRecords() <= MAX_RECORDS,
                "max_records must be 0 to " + MAX_RECORDS);
        return Math.max(1, wire.getMaxRecords());
    }

    static QueuePort.Outcome outcome(QueueAck wire) {
        return switch (wire.getOutcome()) {
            case OUTCOME_ACCEPT -> QueuePort.Outcome.ACCEPT;
            case OUTCOME_RELEASE -> QueuePort.Outcome.RELEASE;
            case OUTCOME_REJECT -> QueuePort.Outcome.REJECT;
            case OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
                throw PlainMapper.malformed("outcome must be ACCEPT, RELEASE or REJECT");
        };
    }

    static OptionalInt delayMs(QueueAck wire) {
        if (!wire.hasDelayMs()) {
            return OptionalInt.empty();
        }
        PlainMapper.require(
                wire.getDelayMs() >= 0 && wire.getOutcome() == QueueAck.Outcome.OUTCOME_RELEASE,
                "delay_ms is for a release, and must not be negative");
        return OptionalInt.of(wire.getDelayMs());
    }

    static SubscribeQueueResponse.Delivery delivery(long id, QueuePort.Delivery delivery) {
        return SubscribeQueueResponse.Delivery.newBuilder()
                .setDeliveryId(id)
                .setTopic(delivery.partition().topic())
                .setPartition(delivery.partition().partition())
                .setRecord(PlainMapper.toWire(delivery.record()))
                .setDeliveryCount(delivery.count())
                .build();
    }

    static SubscribeQueueResponse confirmation(long id, ErrorCode error) {
        SubscribeQueueResponse.Builder response = SubscribeQueueResponse.newBuilder();
        response.addConfirmationsBuilder().setDeliveryId(id).setError(ErrorCodes.toWire(error));
        return response.build();
    }
}
