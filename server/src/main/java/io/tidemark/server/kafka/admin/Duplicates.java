package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Kafka gives one result for a topic or resource that a request names several times, and refuses to change it. */
final class Duplicates {
    private Duplicates() {}

    /** The parts that have the same key, in the order of first appearance. */
    static <T> Collection<List<T>> group(List<T> parts, Function<T, String> key) {
        return parts.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    static <T> T only(List<T> group, String what) {
        if (group.size() > 1) {
            throw new Refusal(KafkaError.INVALID_REQUEST, "the request names this " + what + " more than once");
        }
        return group.getFirst();
    }
}
