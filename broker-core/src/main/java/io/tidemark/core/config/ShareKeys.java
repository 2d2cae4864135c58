package io.tidemark.core.config;

import java.util.List;
import java.util.stream.Stream;

/** The keys of queues (share groups): the defaults of a group's settings, and their bounds. */
final class ShareKeys {
    private static final int MAX = Integer.MAX_VALUE;
    private static final int MAX_DELIVERIES = 1_000;
    /** A state must fit in one batch of the offsets topic. */
    private static final int MAX_UNFINISHED = 10_000;

    private static final String PREFIX = "group.share.";

    static final ConfigKey<Integer> SESSION = key(
            "session.timeout.ms",
            1,
            MAX,
            45_000,
            "A member of a queue is removed after this long without a heartbeat.");
    static final ConfigKey<Integer> HEARTBEAT =
            key("heartbeat.interval.ms", 1, MAX, 5_000, "How often a member of a queue sends a heartbeat.");
    private static final ConfigKey<Integer> LOCK = key(
            "record.lock.duration.ms",
            1,
            MAX,
            30_000,
            "How long a member of a queue holds a record, unless it renews it.");
    private static final ConfigKey<Integer> DELIVERIES = key(
            "delivery.count.limit",
            1,
            MAX_DELIVERIES,
            5,
            "A queue gives a record up after this many failed deliveries.");
    private static final ConfigKey<Integer> UNFINISHED = key(
            "partition.max.record.locks",
            1,
            MAX_UNFINISHED,
            2_000,
            "The most records of one partition that a queue has delivered and not finished.");

    static final List<ConfigKey<?>> ALL = Stream.of(
                    withBounds(SESSION, 45_000, 60_000),
                    withBounds(HEARTBEAT, 5_000, 15_000),
                    withBounds(LOCK, 15_000, 60_000),
                    withBounds(DELIVERIES, 2, 10),
                    withBounds(UNFINISHED, 100, 4_000),
                    List.of(
                            key(
                                    "retry.backoff.ms",
                                    0,
                                    MAX,
                                    0,
                                    "How long a queue delays a record after its first failed delivery. Each further failure doubles the delay."),
                            key(
                                    "retry.backoff.max.ms",
                                    0,
                                    MAX,
                                    900_000,
                                    "The longest delay that the doubling reaches."),
                            key("max.size", 1, MAX, 200, "The most members of one queue."),
                            key(
                                    "max.share.sessions",
                                    1,
                                    MAX,
                                    2_000,
                                    "The most members of queues that fetch from this broker at one time.")))
            .<ConfigKey<?>>flatMap(List::stream)
            .toList();

    private ShareKeys() {}

    private static ConfigKey<Integer> key(String name, int min, int max, int value, String doc) {
        return ConfigKey.integer(PREFIX + name, min, max)
                .withDefault(Integer.toString(value))
                .doc(doc);
    }

    private static List<ConfigKey<Integer>> withBounds(ConfigKey<Integer> key, int min, int max) {
        return List.of(key, bound(key, "min.", "lowest", min), bound(key, "max.", "highest", max));
    }

    private static ConfigKey<Integer> bound(ConfigKey<Integer> key, String side, String adjective, int value) {
        String name = key.name().substring(PREFIX.length());
        return key.named(PREFIX + side + name)
                .withDefault(Integer.toString(value))
                .doc("The " + adjective + " share." + name + " that can be set for one group.");
    }
}
