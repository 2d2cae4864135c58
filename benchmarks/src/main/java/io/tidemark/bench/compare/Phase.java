package io.tidemark.bench.compare;

import java.util.List;
import java.util.Locale;

/** The state of the brokers in which rows are measured. Each phase has a table. */
enum Phase {
    COLD("Cold: the first minute of fresh brokers"),
    STEADY("Steady"),
    COLD_DISK("Cold disk: a consumer catches up"),
    TLS("TLS between brokers and SASL over TLS for clients, on clusters of their own"),
    SYNC("An fsync before each acknowledgement, on clusters of their own"),
    TIERING("Tiering, on a cluster of its own"),
    RECOVERY("Recovery of a broker with 4,000 partitions"),
    FAILOVER("Failover, on clusters of their own"),
    THREADS("Threads: brokers that count 32 processors, 64 connections to each, 96 partitions");

    final String title;

    Phase(String title) {
        this.title = title;
    }

    String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean runsOn(String system) {
        return switch (system) {
            case Settings.BASELINE -> this == STEADY || this == FAILOVER;
            case Settings.KAFKA -> this != TIERING;
            default -> true;
        };
    }

    /** Whether it goes on with the clusters of the phase before, whose code is compiled already. */
    boolean keepsClusters() {
        return this == STEADY || this == COLD_DISK;
    }

    /** Whether its rows are meant to measure compiled code. */
    boolean needsSteadyBrokers() {
        return switch (this) {
            case STEADY, COLD_DISK, TLS, SYNC, TIERING -> true;
            case COLD, RECOVERY, FAILOVER, THREADS -> false;
        };
    }

    /** What a system's brokers are set to in this phase alone, as KEY=VALUE. */
    List<String> settings(String system) {
        return switch (this) {
            case SYNC ->
                List.of(system.equals(Settings.KAFKA) ? "log.flush.interval.messages=1" : "log.flush.mode=sync");
            case TIERING -> List.of("log.retention.check.interval.ms=1000");
            // Else a thousand elections would fall into some repetition.
            case RECOVERY -> List.of("auto.leader.rebalance.enable=false");
            default -> List.of();
        };
    }
}
