package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RackKeysTest {
    @ParameterizedTest
    @CsvSource({
        "RackAwareReplicaSelector, true",
        "org.apache.kafka.common.replica.RackAwareReplicaSelector, true",
        "LeaderSelector, false",
        "org.apache.kafka.common.replica.LeaderSelector, false",
        "'', false"
    })
    void shouldUnderstandKafkasSelectors(String selector, boolean followerReads) {
        assertThat(((ConfigOutcome.Valid<BrokerConfig>) parse(selector))
                        .config()
                        .followerReads())
                .isEqualTo(followerReads);
    }

    @Test
    void shouldRefuseAnotherClassAndNameTheChoices() {
        assertThat(parse("com.example.NearestSelector"))
                .isInstanceOf(ConfigOutcome.Invalid.class)
                .asString()
                .contains("replica.selector.class", "RackAwareReplicaSelector or LeaderSelector");
    }

    private static ConfigOutcome<BrokerConfig> parse(String selector) {
        return BrokerConfig.parse(Map.of(
                "broker.id",
                "1",
                "log.dirs",
                "/data",
                "zookeeper.connect",
                "zk:2181",
                "replica.selector.class",
                selector));
    }
}
