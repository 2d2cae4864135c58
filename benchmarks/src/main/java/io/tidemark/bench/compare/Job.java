package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Produce.Shape;
import java.util.List;
import java.util.Locale;

/** What gives a sample. Jobs run in this order. Those named {@code GRPC} use Tidemark's own client, the others Kafka's. */
enum Job {
    /** Stands for the rest of a phase that ended early. */
    REST_OF_PHASE,
    WARM_UP,
    PRODUCE_100B_16K,
    GRPC_100B_16K,
    PRODUCE_1K_16K,
    GRPC_1K_16K,
    PRODUCE_100B_256K,
    PRODUCE_1K_256K,
    FLOOR,
    ZSTD,
    CONSUME_HOT,
    GRPC_CONSUME,
    CONSUME_SEALED,
    LATENCY,
    GRPC_LATENCY,
    CATCH_UP,
    CATCH_UP_BESIDE_PRODUCERS,
    UNTIERED,
    TIERED,
    MEMORY,
    FAN_OUT_FULL,
    FAN_OUT,
    PARTITIONS,
    SPARSE,
    RESTART,
    REBUILD,
    FAILOVER_LEADER,
    FAILOVER_CONTROLLER,
    FAILOVER_FOLLOWER,
    THREADS_CONSUME,
    THREADS_PRODUCE,
    THREADS_TRANSACTIONS,
    THREADS_TLS;

    /** The job whose throughput is halved for the latency of one producer. */
    static final Job FULL_LOAD = PRODUCE_1K_16K;

    String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean usesGrpc() {
        return name().startsWith("GRPC_");
    }

    boolean isAtHalfLoad() {
        return this == LATENCY || this == GRPC_LATENCY || this == FAN_OUT;
    }

    /** The job whose throughput is halved for this one, if it is at half load. */
    Job fullLoad() {
        return this == FAN_OUT ? FAN_OUT_FULL : FULL_LOAD;
    }

    /** What must run before it: for its rate, or to warm the brokers up in its place. */
    List<Job> prerequisites() {
        return isAtHalfLoad() || changesCluster() ? List.of(FULL_LOAD, fullLoad()) : List.of();
    }

    /** Whether it adds many partitions. Such jobs run after all repetitions of the others, one job after the other. */
    boolean changesCluster() {
        return compareTo(FAN_OUT_FULL) >= 0 && compareTo(SPARSE) <= 0;
    }

    boolean runsOn(String system) {
        return this != FLOOR && (!usesGrpc() || !system.equals(Settings.KAFKA));
    }

    /** Whether it is a load that leaves the cluster as it was. */
    boolean warmsUp() {
        return this != FLOOR && compareTo(WARM_UP) > 0 && compareTo(MEMORY) < 0;
    }

    /** What it writes, or what was written for it to read. */
    Shape shape() {
        return switch (this) {
            case PRODUCE_100B_16K, GRPC_100B_16K -> new Shape(100, 16 << 10, false);
            case PRODUCE_100B_256K -> new Shape(100, 256 << 10, false);
            case PRODUCE_1K_256K,
                    FLOOR,
                    CONSUME_HOT,
                    GRPC_CONSUME,
                    CONSUME_SEALED,
                    CATCH_UP,
                    CATCH_UP_BESIDE_PRODUCERS,
                    UNTIERED,
                    TIERED,
                    THREADS_CONSUME -> new Shape(1024, 256 << 10, false);
            default -> new Shape(1024, 16 << 10, this == ZSTD);
        };
    }
}
