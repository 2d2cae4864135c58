package io.tidemark.server.kafka.data;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The topics and partitions of one request, so that the response repeats their order. Some partitions are refused at once; the request
 * layer has a result for each of the others. Holds nothing of the request's buffers.
 *
 * @param <V> a result of the request layer
 * @param <R> a partition of the response
 */
final class Parts<V, R> {
    private final List<Topic<V, R>> topics = new ArrayList<>();
    private ErrorCode firstRefusal = ErrorCode.NONE;

    private record Topic<V, R>(String name, UUID id, List<Function<Iterator<V>, R>> partitions) {}

    /** Builds a topic of the response. */
    @FunctionalInterface
    interface TopicBuilder<R, T> {
        T build(String name, UUID id, List<R> partitions);
    }

    /** Null if no partition can have this name and index. */
    static @Nullable TopicPartition partition(String topic, int index) {
        return topic.isEmpty() || index < 0 ? null : new TopicPartition(topic, index);
    }

    /** The partitions that are added next belong to this topic. */
    void startTopic(String name, UUID id) {
        topics.add(new Topic<>(name, id, new ArrayList<>()));
    }

    /** Adds a partition that goes to the request layer. */
    void accept(Function<V, R> convert) {
        add(results -> convert.apply(results.next()));
    }

    /** @param error for the request metrics */
    void refuse(ErrorCode error, R response) {
        firstRefusal = firstRefusal == ErrorCode.NONE ? error : firstRefusal;
        add(results -> response);
    }

    /** @param results of the accepted partitions, in order */
    <T> List<T> merge(List<V> results, TopicBuilder<R, T> builder) {
        Iterator<V> next = results.iterator();
        List<T> merged = new ArrayList<>(topics.size());
        for (Topic<V, R> topic : topics) {
            List<R> partitions = new ArrayList<>(topic.partitions().size());
            topic.partitions().forEach(partition -> partitions.add(partition.apply(next)));
            merged.add(builder.build(topic.name(), topic.id(), partitions));
        }
        return merged;
    }

    /** One of the errors, or NONE if every partition succeeded. */
    ErrorCode outcome(List<V> results, Function<V, ErrorCode> errorOf) {
        for (V result : results) {
            ErrorCode error = errorOf.apply(result);
            if (error != ErrorCode.NONE) {
                return error;
            }
        }
        return firstRefusal;
    }

    private void add(Function<Iterator<V>, R> partition) {
        topics.getLast().partitions().add(partition);
    }
}
