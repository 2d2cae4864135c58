package io.tidemark.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerCapacity;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What came after the first release is stored where that release does not read it. */
class AddedFieldsTest {
    @Test
    void theKafkaEndpointSurvivesCopiesAndStorage() {
        Endpoint at = new Endpoint("host", 1);
        Endpoint kafka = new Endpoint("host", 9094);
        BrokerRegistration plain = new BrokerRegistration(1, 5, 7, at, at, at, "", List.of("d"), -1);
        BrokerRegistration copied = plain.withKafkaListeners(Map.of("IN", kafka, "OUT", at))
                .withKafka(kafka)
                .withMaxFormat(3)
                .withCapacity(new BrokerCapacity(3, false))
                .withDirectoryIds(List.of("e"))
                .withContinuesEpoch(2)
                .withBrokerEpoch(6);

        assertThat(ZkMessages.broker(1, 6, ZkMessages.broker(copied)).kafka()).contains(kafka);
        assertThat(ZkMessages.broker(1, 6, ZkMessages.broker(copied)).kafkaListeners())
                .isEqualTo(Map.of("IN", kafka, "OUT", at));
        assertThat(ZkMessages.broker(1, 5, ZkMessages.broker(plain))).isEqualTo(plain);
        assertThat(ZkCodec.encodeBroker(plain)).doesNotContain("kafka");
    }

    @Test
    void throttleRatesAreKeptApartFromTheOriginalOverrides() {
        BrokerPolicy policy = BrokerPolicy.NONE.withConfigs(
                1, new TreeMap<>(Map.of("log.retention.ms", "5", "leader.replication.throttled.rate", "9")));

        String text = ZkCodec.encodeBrokerPolicy(policy, ZkCodec.NOTHING_CARRIED);

        assertThat(text).contains("\"overrides\":{\"1\":{\"configs\":{\"log.retention.ms\":\"5\"}}},\"added\":");
        assertThat(ZkCodec.decodeBrokerPolicy(text).value()).isEqualTo(policy);
    }
}
