package io.tidemark.server.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tidemark.wire.v1.BrokerDescription;
import io.tidemark.wire.v1.Obstacle;
import io.tidemark.wire.v1.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Takes the topics that a caller may not describe out of an admin response. Pure.
 *
 * <p>Entries of lists are left out. They are found by their fields named {@code topic}, so that a new response needs no code
 * here. Entries that mean "this broker is not safe to stop" stay, without the name: otherwise a no would become a yes.
 */
final class TopicRedaction {
    /** No topic can have this name. */
    static final String HIDDEN = "(hidden)";

    private final Predicate<String> visible;

    TopicRedaction(Predicate<String> visible) {
        this.visible = visible;
    }

    Message apply(Message message) {
        if (message instanceof Obstacle obstacle) {
            return anonymized(obstacle);
        }
        if (message instanceof BrokerDescription broker) {
            return broker.toBuilder()
                    .clearPinned()
                    .addAllPinned(broker.getPinnedList().stream()
                            .map(this::anonymized)
                            .toList())
                    .build();
        }
        Message.Builder redacted = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message part) {
                redacted.setField(field, apply(part));
            } else if (value instanceof List<?> entries && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                redacted.setField(field, visibleOf(entries));
            }
        });
        return redacted.build();
    }

    private List<Message> visibleOf(List<?> entries) {
        return entries.stream()
                .map(Message.class::cast)
                .filter(entry -> !isAboutHiddenTopic(entry))
                .map(this::apply)
                .toList();
    }

    private boolean isAboutHiddenTopic(Message message) {
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            Object value = field.getValue();
            if (value instanceof Message part && isAboutHiddenTopic(part)) {
                return true;
            }
            if (value instanceof String name && field.getKey().getName().equals("topic") && !visible.test(name)) {
                return true;
            }
        }
        return false;
    }

    private TopicPartition anonymized(TopicPartition partition) {
        return visible.test(partition.getTopic())
                ? partition
                : TopicPartition.newBuilder().setTopic(HIDDEN).build();
    }

    /** The subject is {@code topic/number}, or a broker's id. */
    private Obstacle anonymized(Obstacle obstacle) {
        String subject = obstacle.getSubject();
        int slash = subject.lastIndexOf('/');
        if (slash < 0 || visible.test(subject.substring(0, slash))) {
            return obstacle;
        }
        return obstacle.toBuilder()
                .setSubject(HIDDEN + "/0")
                .setText(obstacle.getText().replace(subject, "a partition of a hidden topic"))
                .build();
    }
}
