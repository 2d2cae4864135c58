package io.tidemark.bench.compare;

import java.util.Locale;

/** The state of the brokers in which rows are measured. Each phase has a table. */
enum Phase {
    COLD("Cold: the first minute of fresh brokers"),
    STEADY("Steady"),
    TLS("Mutual TLS, on clusters of their own"),
    FAILOVER("Failover, on clusters of their own"),
    THREADS("Threads: brokers that count 32 processors, 64 connections to each, 96 partitions");

    final String title;

    Phase(String title) {
        this.title = title;
    }

    String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
