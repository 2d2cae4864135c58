package io.tidemark.coordination.cluster;

import java.util.Optional;

/**
 * What a whole cluster has a limited amount of. A request that would pass a limit is refused; a cluster that is past one already
 * works on, and may shrink.
 *
 * <p>The limits on topics, partitions, replicas and topic overrides together keep a full push, and the metadata of all topics,
 * below the 64 MiB that a client accepts.
 */
public enum ClusterLimit {
    TOPICS(50_000, "topics", "delete topics"),

    /** ZooKeeper lists all names in one response, of which its own tools and older brokers accept less than 1 MiB. */
    TOPIC_NAME_BYTES(1_000_000, "bytes of topic names", "delete topics, or use shorter names"),

    PARTITIONS(200_000, "partitions", "delete topics, or ask for fewer partitions"),

    REPLICAS(600_000, "replicas", "delete topics, or ask for fewer partitions or replicas"),

    TOPIC_OVERRIDE_BYTES(16 << 20, "bytes of topic overrides", "set common values for the whole cluster instead"),

    /** They share one ZooKeeper node. */
    BROKER_OVERRIDES(4_000, "overrides of broker settings", "set common values for the whole cluster instead"),

    REASSIGNMENTS(32, "running reassignments", "wait for one to end, or cancel it"),

    REASSIGNMENT_MOVES(20_000, "moves in running reassignments", "wait for one to end, or cancel it"),

    LINKS(32, "links", "delete a link"),

    /** Every push has all links. As JSON, which may take six bytes for one, the largest still fits its node. */
    LINK_BYTES(128 << 10, "bytes of links", "use fewer or shorter patterns and principals"),

    /** Their states add up to 450 bytes each to a full push. */
    MIRROR_PARTITIONS(50_000, "partitions that are or were mirrors", "copy fewer topics");

    private final int max;
    private final String unit;
    private final String remedy;

    ClusterLimit(int max, String unit, String remedy) {
        this.max = max;
        this.unit = unit;
        this.remedy = remedy;
    }

    /** The most that a request may bring the cluster to. */
    public int max() {
        return max;
    }

    /** Why {@code added} more do not fit beside {@code used}, if they do not. */
    Optional<String> excess(long used, long added) {
        return added <= 0 || used + added <= max
                ? Optional.empty()
                : Optional.of("a cluster has at most " + max + " " + unit + "; it has " + used + ", and this adds "
                        + added + ": " + remedy);
    }
}
