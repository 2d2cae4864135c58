package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records whose topic is being looked for, in the order of their sends. While a topic has some here, later ones queue behind
 * them. Pure; whoever shares it guards it.
 */
final class TopicQueue {
    private final Map<String, Deque<Waiting>> byTopic = new LinkedHashMap<>();
    private volatile boolean holdsAny;

    /**
     * @param sizeBytes that it holds of the buffer
     */
    record Waiting(ProducerRecord record, BatchAccumulator.Entry entry, Delivery delivery, long sizeBytes) {
        /** Reports the failure, with partition 0 if the record names none. */
        void fail(TidemarkException why) {
            Integer wanted = record.partition();
            delivery.done(new TopicPartition(record.topic(), wanted == null || wanted < 0 ? 0 : wanted), -1, why);
        }
    }

    /** May be asked without the guard. */
    boolean holdsAny() {
        return holdsAny;
    }

    boolean has(String topic) {
        return byTopic.containsKey(topic);
    }

    /** Makes the topic's next records queue here. Returns whether they did not before, so that the topic has to be looked for. */
    boolean hold(String topic) {
        holdsAny = true;
        return byTopic.putIfAbsent(topic, new ArrayDeque<>()) == null;
    }

    void add(Waiting waiting) {
        byTopic.computeIfAbsent(waiting.record().topic(), topic -> new ArrayDeque<>())
                .add(waiting);
        holdsAny = true;
    }

    /** Takes out a record whose caller is gone. The topic stays known as one that is looked for. */
    boolean remove(Waiting waiting) {
        Deque<Waiting> queue = byTopic.get(waiting.record().topic());
        return queue != null && queue.remove(waiting);
    }

    /** Everything of a topic that is not looked for any more. */
    List<Waiting> take(String topic) {
        Deque<Waiting> queue = byTopic.remove(topic);
        holdsAny = !byTopic.isEmpty();
        return queue == null ? List.of() : new ArrayList<>(queue);
    }

    List<Waiting> takeAll() {
        List<Waiting> all = new ArrayList<>();
        byTopic.values().forEach(all::addAll);
        byTopic.clear();
        holdsAny = false;
        return all;
    }
}
