package io.tidemark.core.config;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ReassignmentSpec;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The broker overrides by which Kafka's tools throttle a reassignment. A broker's file cannot set them. Pure. */
public final class ReplicationThrottle {
    private static final ConfigKey<Long> LEADER_RATE = rate("leader.replication.throttled.rate");
    private static final ConfigKey<Long> FOLLOWER_RATE = rate("follower.replication.throttled.rate");

    static final ConfigDef KEYS = new ConfigDef(List.of(
            LEADER_RATE,
            FOLLOWER_RATE,
            rate("replica.alter.log.dirs.io.max.bytes.per.second")
                    .doc("Stored and shown, without effect: replicas do not move between log directories.")));

    private ReplicationThrottle() {}

    /** The lowest rate that is set for any of the brokers, in bytes per second; or {@link ReassignmentSpec#UNTHROTTLED}. */
    public static long of(BrokerPolicy policy, Collection<Integer> brokers) {
        Config cluster = overrides(policy, BrokerPolicy.CLUSTER);
        return brokers.stream()
                .map(broker -> overrides(policy, broker))
                .flatMap(own -> Stream.of(LEADER_RATE, FOLLOWER_RATE)
                        .flatMap(key -> own.given(key).or(() -> cluster.given(key)).stream()))
                .filter(rate -> rate < Long.MAX_VALUE)
                // Kafka's 0 is the slowest rate, while a reassignment's 0 is no limit.
                .map(rate -> Math.max(1, rate))
                .min(Long::compare)
                .orElse(ReassignmentSpec.UNTHROTTLED);
    }

    private static Config overrides(BrokerPolicy policy, int brokerId) {
        return KEYS.parseKnown(policy.configsOf(brokerId));
    }

    private static ConfigKey<Long> rate(String name) {
        return ConfigKey.longInteger(name, 0, Long.MAX_VALUE)
                .withDefault(Long.toString(Long.MAX_VALUE))
                .doc(
                        "Bytes per second. A reassignment started by a Kafka client runs at the lowest rate of its brokers.");
    }
}
