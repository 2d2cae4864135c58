package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which value is in force, and under which name. */
final class LiveConfigTest {
    @Test
    void shouldKnowTheBrokersKeyBehindEachKeyOfATopic() {
        assertThat(TopicConfig.definition().keys())
                .filteredOn(key -> !TopicKeys.TOPIC_ONLY.contains(key))
                .isNotEmpty()
                .allSatisfy(key -> {
                    String documented = key.doc().replaceAll("As (\\S+) of the broker.*", "$1");
                    assertThat(LiveConfig.asTopicOverrides(Map.of(documented, "1")))
                            .containsOnlyKeys(key.name());
                });
    }

    @Test
    void shouldPutTopicOverBrokerOverClusterOverFile() {
        String key = "log.retention.ms";
        BrokerPolicy policy = BrokerPolicy.NONE
                .withConfigs(7, new TreeMap<>(Map.of(key, "2")))
                .withConfigs(BrokerPolicy.CLUSTER, new TreeMap<>(Map.of(key, "3")));

        List<ConfigEntry> entries =
                LiveConfig.ofTopic(Map.of("retention.ms", "1"), LiveConfig.ofBroker(7, Map.of(key, "4"), policy));

        assertThat(entries)
                .filteredOn(entry -> entry.key().equals("retention.ms"))
                .flatMap(entry -> entry.values().values())
                .containsExactly("1", "2", "3", "4", "604800000");
    }

    @Test
    void shouldSayHowToRenewAListenersCertificate() {
        assertThat(LiveConfig.keyRefusal(1, "listener.name.external.ssl.keystore.location")
                        .orElseThrow())
                .contains("replace the PEM file");
    }
}
