package io.tidemark.mapping;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicConfigOptions;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.MovePartitionsRequest;
import io.tidemark.wire.v1.ReplicaList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** What all admin calls have in common; every response has the fields {@code error} and {@code error_message}. */
public final class AdminMapper {
    private static final String ERROR = "error";
    private static final String ERROR_MESSAGE = "error_message";
    private static final ErrorCode[] ERRORS = ErrorCode.values();

    private AdminMapper() {}

    /** Of any response; one that this version does not know is UNKNOWN_SERVER_ERROR. */
    public static ErrorCode error(Message response) {
        return error(((EnumValueDescriptor) response.getField(field(response, ERROR))).getNumber());
    }

    /** The error with this number on the wire, or UNKNOWN_SERVER_ERROR. */
    public static ErrorCode error(int number) {
        return number >= 0 && number < ERRORS.length ? ERRORS[number] : ErrorCode.UNKNOWN_SERVER_ERROR;
    }

    /** Of any response; empty without an error. */
    public static String errorMessage(Message response) {
        return (String) response.getField(field(response, ERROR_MESSAGE));
    }

    /** The response of that method which says no. */
    public static <A extends Message> A refusal(MethodDescriptor<?, A> method, ErrorCode error, String message) {
        var responses = (MethodDescriptor.PrototypeMarshaller<A>) method.getResponseMarshaller();
        Message empty = Objects.requireNonNull(responses.getMessagePrototype());
        FieldDescriptor code = field(empty, ERROR);
        return responses
                .getMessageClass()
                .cast(empty.toBuilder()
                        .setField(code, code.getEnumType().findValueByName("ERROR_CODE_" + error.name()))
                        .setField(field(empty, ERROR_MESSAGE), message)
                        .build());
    }

    /** The message of a partition. */
    public static io.tidemark.wire.v1.TopicPartition toWire(TopicPartition partition) {
        return io.tidemark.wire.v1.TopicPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .build();
    }

    /** The partition that a message names. */
    public static TopicPartition fromWire(io.tidemark.wire.v1.TopicPartition wire) {
        if (wire.getTopic().isEmpty() || wire.getPartition() < 0) {
            throw new IllegalArgumentException("a topic name and a non-negative partition number are required");
        }
        return new TopicPartition(wire.getTopic(), wire.getPartition());
    }

    /** The messages of an assignment: for each partition its brokers. */
    public static List<ReplicaList> replicaLists(List<List<Integer>> assignment) {
        return assignment.stream()
                .map(brokers -> ReplicaList.newBuilder().addAllBrokers(brokers).build())
                .toList();
    }

    /** The assignment that the messages name. */
    public static List<List<Integer>> assignment(List<ReplicaList> wire) {
        return wire.stream().map(ReplicaList::getBrokersList).toList();
    }

    /** The constant that has the name of the wire's, without that one's first word. */
    static <E extends Enum<E>> E constant(Class<E> type, Enum<?> wire) {
        return Enum.valueOf(type, wire.name().substring(wire.name().indexOf('_') + 1));
    }

    private static FieldDescriptor field(Message response, String name) {
        return response.getDescriptorForType().findFieldByName(name);
    }

    /** The fields of the request that only ReconfigureTopic accepts. */
    public static TopicConfigOptions options(AlterTopicRequest request) {
        return new TopicConfigOptions(
                request.getReplaceAll(),
                request.getIgnoreAbsent(),
                new TreeMap<>(request.getAppendMap()),
                new TreeMap<>(request.getSubtractMap()));
    }

    /** Throws {@link IllegalArgumentException} if a target names no partition. */
    public static List<PartitionTarget> targets(MovePartitionsRequest request) {
        return request.getTargetsList().stream()
                .map(target -> new PartitionTarget(fromWire(target.getPartition()), target.getReplicasList()))
                .toList();
    }
}
