package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Produce.Shape;
import java.util.Locale;

/** What gives a sample. Jobs run in this order. Those named {@code GRPC} use Tidemark's own client, the others Kafka's. */
enum Job {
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
    MEMORY,
    PARTITIONS,
    FAILOVER_LEADER,
    FAILOVER_CONTROLLER,
    FAILOVER_FOLLOWER;

    /** The job whose throughput is halved for those that measure latency. */
    static final Job FULL_LOAD = PRODUCE_1K_16K;

    String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean usesGrpc() {
        return name().startsWith("GRPC_");
    }

    boolean isAtHalfLoad() {
        return this == LATENCY || this == GRPC_LATENCY;
    }

    /** Whether {@link #FULL_LOAD} must run before it: for its rate, or to warm the brokers up in its place. */
    boolean needsFullLoad() {
        return isAtHalfLoad() || this == PARTITIONS;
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
            case PRODUCE_1K_256K, FLOOR, CONSUME_HOT, GRPC_CONSUME, CONSUME_SEALED -> new Shape(1024, 256 << 10, false);
            default -> new Shape(1024, 16 << 10, this == ZSTD);
        };
    }
}
