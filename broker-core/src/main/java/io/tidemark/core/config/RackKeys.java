package io.tidemark.core.config;

/** The key that decides whether consumers read from followers. */
final class RackKeys {
    private static final String KAFKA_PACKAGE = "org.apache.kafka.common.replica.";
    private static final String RACK_AWARE = "RackAwareReplicaSelector";
    private static final String LEADER = "LeaderSelector";
    private static final String CHOICES = RACK_AWARE + " or " + LEADER;

    static final ConfigKey<Boolean> FOLLOWER_READS = ConfigKey.of(
                    "replica.selector.class", CHOICES, RackKeys::isRackAware)
            .withDefault(RACK_AWARE)
            .doc("Whether a consumer reads from an in-sync follower in its rack, or always from the leader."
                    + " Kafka's package name may precede the value.");

    private RackKeys() {}

    /** In Kafka an empty value selects the leader. */
    private static boolean isRackAware(String text) {
        String name = text.startsWith(KAFKA_PACKAGE) ? text.substring(KAFKA_PACKAGE.length()) : text;
        if (!name.equals(RACK_AWARE) && !name.equals(LEADER) && !text.isEmpty()) {
            throw new IllegalArgumentException("expected " + CHOICES + "; the broker loads no other selector class");
        }
        return name.equals(RACK_AWARE);
    }
}
