package io.tidemark.server.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tidemark.wire.v1.AlterBrokerConfigsRequest;
import io.tidemark.wire.v1.AlterBrokerRequest;
import io.tidemark.wire.v1.AlterMirrorRequest;
import io.tidemark.wire.v1.AlterReassignmentRequest;
import io.tidemark.wire.v1.ElectLeadersResponse;
import io.tidemark.wire.v1.MovePartitionsResponse;
import io.tidemark.wire.v1.RemoveStraysRequest;
import io.tidemark.wire.v1.StartReassignmentRequest;
import io.tidemark.wire.v1.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the audit log says about an admin request. It goes by the request's fields, so a new kind is recorded too. Pure. */
final class AdminDetails {
    private AdminDetails() {}

    static String resource(Message request) {
        if (request instanceof RemoveStraysRequest strays) {
            return "topic:" + strays.getTopic();
        } else if (request instanceof AlterBrokerRequest broker) {
            return "broker:" + broker.getBrokerId();
        } else if (request instanceof AlterBrokerConfigsRequest configs && configs.hasBrokerId()) {
            return "broker:" + configs.getBrokerId();
        } else if (request instanceof StartReassignmentRequest start) {
            return "reassignment:" + start.getId();
        } else if (request instanceof AlterReassignmentRequest alter) {
            return "reassignment:" + alter.getId();
        } else if (request instanceof AlterMirrorRequest mirror) {
            return "link:" + mirror.getLink();
        }
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getName().equals("name")) {
                return "topic:" + request.getField(field);
            } else if (field.getName().equals("partition") && request.getField(field) instanceof TopicPartition one) {
                return "topic:" + one.getTopic();
            }
        }
        return "cluster";
    }

    /** The request's fields, and the results of a request whose parts can fail alone. */
    static Map<String, Object> of(Message request, Message response) {
        Map<String, Object> details = fields(request);
        details.remove("requestId");
        if (response instanceof ElectLeadersResponse elected) {
            details.put("results", plain(elected.getResultsList()));
        } else if (response instanceof MovePartitionsResponse moved) {
            details.put("results", plain(moved.getResultsList()));
        }
        return details;
    }

    /** A number is always shown, because partition 0 and broker 0 exist; other fields only if they are set. */
    private static Map<String, Object> fields(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Map<FieldDescriptor, Object> set = message.getAllFields();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = message.getField(field);
            if (set.containsKey(field) || (value instanceof Number && !field.hasPresence())) {
                fields.put(field.getJsonName(), field.isMapField() ? map((List<?>) value) : plain(value));
            }
        }
        return fields;
    }

    private static Map<Object, Object> map(List<?> entries) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (Object each : entries) {
            Message entry = (Message) each;
            List<FieldDescriptor> keyAndValue = entry.getDescriptorForType().getFields();
            map.put(entry.getField(keyAndValue.get(0)), plain(entry.getField(keyAndValue.get(1))));
        }
        return map;
    }

    private static Object plain(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(AdminDetails::plain).toList();
        }
        return value instanceof Message message ? fields(message) : value;
    }
}
