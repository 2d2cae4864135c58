package io.tidemark.core.config;

import java.time.Duration;

/** The keys of the group coordinator. */
final class GroupKeys {
    private static final int MAX = Integer.MAX_VALUE;

    static final ConfigKey<Integer> PARTITIONS = ConfigKey.integer("offsets.topic.num.partitions", 1, 1000)
            .withDefault("50")
            .doc("Partitions of __consumer_offsets, when it is created.");
    static final ConfigKey<Integer> REPLICATION_FACTOR = ConfigKey.integer("offsets.topic.replication.factor", 1, 100)
            .withDefault("3")
            .doc(
                    "Replicas of __consumer_offsets, when it is created. Groups are unavailable until that many brokers are live.");
    static final ConfigKey<Boolean> AUTO_GROW = ConfigKey.bool("coordinator.topics.auto.grow")
            .withDefault("false")
            .doc(
                    "If true, a broker whose peer listener is on loopback creates __consumer_offsets and __transaction_state on fewer brokers than their replication factors, and the controller adds the other replicas once enough brokers are live.");
    static final ConfigKey<Integer> SEGMENT_BYTES = ConfigKey.integer("offsets.topic.segment.bytes", 1024, MAX)
            .withDefault("16777216")
            .doc(
                    "The segment.bytes of __consumer_offsets, when it is created. Smaller segments are compacted sooner, and load faster.");
    static final ConfigKey<Duration> COMMIT_TIMEOUT = ConfigKey.millis("offsets.commit.timeout.ms", 1)
            .withDefault("5000")
            .doc(
                    "How long a request to the coordinator of a group or a transaction waits for its write to be committed.");
    static final ConfigKey<Integer> RETENTION_MINUTES = ConfigKey.integer("offsets.retention.minutes", 1, MAX)
            .withDefault("10080")
            .doc(
                    "How long offsets are kept after their group became empty; for a topic that it does not subscribe to, after their commit.");
    static final ConfigKey<Duration> RETENTION_CHECK = ConfigKey.millis("offsets.retention.check.interval.ms", 1)
            .withDefault("600000")
            .doc("How often each group is checked for expired offsets.");
    static final ConfigKey<Integer> METADATA_BYTES = ConfigKey.integer("offset.metadata.max.bytes", 0, Short.MAX_VALUE)
            .withDefault("4096")
            .doc("The largest metadata of a committed offset.");
    static final ConfigKey<Integer> MIN_SESSION = ConfigKey.integer("group.min.session.timeout.ms", 1, MAX)
            .withDefault("6000")
            .doc("The shortest session that a member of a classic group may ask for.");
    static final ConfigKey<Integer> MAX_SESSION = ConfigKey.integer("group.max.session.timeout.ms", 1, MAX)
            .withDefault("1800000")
            .doc("The longest session that a member of a classic group may ask for.");
    static final ConfigKey<Integer> INITIAL_DELAY = ConfigKey.integer("group.initial.rebalance.delay.ms", 0, MAX)
            .withDefault("3000")
            .doc("How long the first rebalance of an empty classic group waits for another member.");
    static final ConfigKey<Integer> MAX_SIZE = ConfigKey.integer("group.max.size", 1, MAX)
            .withDefault(String.valueOf(MAX))
            .doc("The most members of one group, under either protocol.");
    static final ConfigKey<Integer> CONSUMER_MAX_SIZE = ConfigKey.integer("group.consumer.max.size", 1, MAX)
            .withDefault(String.valueOf(MAX))
            .doc("The most members of a group with the consumer protocol (KIP-848), if that is below group.max.size.");
    static final ConfigKey<MigrationPolicy> MIGRATION = ConfigKey.oneOf(
                    "group.consumer.migration.policy", MigrationPolicy.class)
            .inAnyCase()
            .withDefault("bidirectional")
            .doc(
                    "Whether a group with members may change from the classic protocol to the consumer protocol (upgrade), and back (downgrade).");
    static final ConfigKey<Integer> CONSUMER_SESSION = ConfigKey.integer("group.consumer.session.timeout.ms", 1, MAX)
            .withDefault("45000")
            .doc(
                    "A member of the consumer protocol (KIP-848), as Tidemark's own clients are, is removed after this long without a heartbeat.");
    static final ConfigKey<Integer> CONSUMER_HEARTBEAT = ConfigKey.integer(
                    "group.consumer.heartbeat.interval.ms", 1, MAX)
            .withDefault("5000")
            .doc(
                    "How often a member with group.protocol=consumer sends a heartbeat, and so how soon it learns of a new assignment.");
    static final ConfigKey<Integer> CONSUMER_MIN_SESSION = ConfigKey.integer(
                    "group.consumer.min.session.timeout.ms", 1, MAX)
            .withDefault("45000")
            .doc("The shortest consumer.session.timeout.ms that can be set for one group.");
    static final ConfigKey<Integer> CONSUMER_MAX_SESSION = ConfigKey.integer(
                    "group.consumer.max.session.timeout.ms", 1, MAX)
            .withDefault("60000")
            .doc("The longest consumer.session.timeout.ms that can be set for one group.");
    static final ConfigKey<Integer> CONSUMER_MIN_HEARTBEAT = ConfigKey.integer(
                    "group.consumer.min.heartbeat.interval.ms", 1, MAX)
            .withDefault("5000")
            .doc("The shortest consumer.heartbeat.interval.ms that can be set for one group.");
    static final ConfigKey<Integer> CONSUMER_MAX_HEARTBEAT = ConfigKey.integer(
                    "group.consumer.max.heartbeat.interval.ms", 1, MAX)
            .withDefault("15000")
            .doc("The longest consumer.heartbeat.interval.ms that can be set for one group.");
    static final ConfigKey<Long> MEMORY_BYTES = ConfigKey.longInteger("group.memory.max.bytes", 0, Long.MAX_VALUE)
            .withDefault("0")
            .doc("The heap that the groups, members and offsets on this broker may take; 0 means 1/8 of the heap.");

    enum MigrationPolicy {
        BIDIRECTIONAL,
        UPGRADE,
        DOWNGRADE,
        DISABLED;

        boolean allows(MigrationPolicy direction) {
            return this == BIDIRECTIONAL || this == direction;
        }
    }

    private GroupKeys() {}

    static GroupsConfig read(Config config) {
        return new GroupsConfig(
                config.value(PARTITIONS),
                config.value(REPLICATION_FACTOR),
                config.value(SEGMENT_BYTES),
                config.value(COMMIT_TIMEOUT),
                Duration.ofMinutes(config.value(RETENTION_MINUTES)),
                config.value(RETENTION_CHECK),
                config.value(METADATA_BYTES),
                config.value(MIN_SESSION),
                config.value(MAX_SESSION),
                config.value(INITIAL_DELAY),
                config.value(MAX_SIZE),
                config.value(CONSUMER_SESSION),
                config.value(CONSUMER_HEARTBEAT),
                config.value(MEMORY_BYTES),
                config.value(CONSUMER_MAX_SIZE));
    }
}
