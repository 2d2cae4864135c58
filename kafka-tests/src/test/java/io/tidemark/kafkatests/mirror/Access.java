package io.tidemark.kafkatests.mirror;

import java.util.Map;

/** How an application reaches a cluster, in the settings of both libraries. */
record Access(Map<String, Object> java, Map<String, Object> librdkafka) {
    static Access plaintext(String bootstrap) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
        return new Access(settings, settings);
    }
}
