package io.tidemark.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.internal.ReassignmentNote;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.BrokerCapacity;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ReassignmentStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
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
    void theAutopilotsFieldsAreStoredOnlyWhereTheyAreSet() {
        Endpoint at = new Endpoint("host", 1);
        BrokerRegistration broker =
                new BrokerRegistration(1, 5, 7, at, at, at, "", List.of("d"), -1).withSoftwareVersion("1+g2");
        BrokerPolicy policy = BrokerPolicy.NONE.withEmptied(new TreeSet<>(List.of(3)));
        ReassignmentNote note = new ReassignmentNote("newer", "why", 3, 4, true);

        assertThat(ZkMessages.broker(1, 5, ZkMessages.broker(broker))).isEqualTo(broker);
        assertThat(ZkCodec.decodeBrokerPolicy(ZkCodec.encodeBrokerPolicy(policy, ""))
                        .value())
                .isEqualTo(policy);
        assertThat(ZkCodec.decodeReassignment("r", header(note)).value().note()).isEqualTo(note);
        assertThat(note.knownDuty()).contains(Duty.LOAD);
        assertThat(header(ReassignmentNote.NONE)).doesNotContain("duty", "reason", "endedAtMs");
        assertThat(ZkCodec.encodeBrokerPolicy(BrokerPolicy.NONE, "")).doesNotContain("emptied");
    }

    private static String header(ReassignmentNote note) {
        return ZkCodec.encodeReassignment(
                new ZkContent.Reassignment(
                        "ann", ReassignmentStatus.State.RUNNING, 0, 1, 0, DailyWindow.ALWAYS, 1, 0, 0, 1, ".", note),
                "");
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
