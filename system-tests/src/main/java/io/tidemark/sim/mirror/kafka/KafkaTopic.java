package io.tidemark.sim.mirror.kafka;

import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/** A topic of the model, with a log for each partition. */
record KafkaTopic(UUID id, SortedMap<String, String> configs, List<KafkaLog> logs) {
    /** What a broker keeps that hears nothing more. */
    KafkaTopic frozen() {
        return new KafkaTopic(id, configs, logs.stream().map(KafkaLog::new).toList());
    }
}
