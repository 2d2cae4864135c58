package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Randomness;
import java.util.HashMap;
import java.util.Map;

/**
 * Chooses partitions: the one that a record names, else by its key's hash, else one that records without a key fill until its
 * batch is full or sent. Whoever shares it guards it.
 */
final class Partitioner {
    private final Randomness randomness;
    private final Map<String, Integer> sticky = new HashMap<>();

    Partitioner(Randomness randomness) {
        this.randomness = randomness;
    }

    /** @throws TidemarkException if the record names a partition that the topic does not have */
    int choose(ProducerRecord record, int partitions) {
        Integer wanted = record.partition();
        if (wanted != null) {
            if (wanted < 0 || wanted >= partitions) {
                throw new TidemarkException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "topic " + record.topic() + " has partitions 0 to " + (partitions - 1) + ", not " + wanted);
            }
            return wanted;
        }
        if (record.key() != null) {
            return Murmur2.partition(record.key(), partitions);
        }
        Integer current = sticky.get(record.topic());
        return current == null ? randomness.nextInt(partitions) : current % partitions;
    }

    /** The next records without a key go to this partition. */
    void stickTo(String topic, int partition) {
        sticky.put(topic, partition);
    }
}
