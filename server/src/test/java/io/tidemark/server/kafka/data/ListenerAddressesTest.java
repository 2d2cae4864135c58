package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeClusterMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages.PartitionResult;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.KafkaListenerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListenerAddressesTest {
    private final DataRig rig = new DataRig(false);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # the caller's listener | of its broker's | the other broker's | gives
            B  | A B | A B | B
            A  | A B | B A | A
            B  | A B | A   |
            A  | A   | B A | A
            A  | A   | B C |
            A  | A B | C   |
            A  | A   | C   | C
            A  | A B | ''  | unnamed
            B  | A B | ''  |
            '' | ''  | B A | B
            """)
    void shouldMatchByNameAndFallBackToTheFirstListenersWithoutNames(
            String name, String own, String other, String expected) {
        List<String> owned = List.of(own.split(" "));
        List<String> others = other.isEmpty() ? List.of() : List.of(other.split(" "));
        Map<String, Endpoint> named = new HashMap<>();
        others.forEach(each -> named.put(each, new Endpoint(each, 1)));
        Endpoint at = new Endpoint("grpc", 1);
        BrokerRegistration broker = new BrokerRegistration(2, 2, 2, at, at, at, "", List.of(), -1)
                .withKafka(new Endpoint(others.isEmpty() ? "unnamed" : others.get(0), 1))
                .withKafkaListeners(named);

        KafkaListenerId listener = new KafkaListenerId(name, owned.indexOf(name) == 0, owned.size() == 1);

        assertThat(listener.addressOf(broker).map(Endpoint::host).orElse(null)).isEqualTo(expected);
    }

    @Test
    void shouldGiveOnlyTheAddressesOfTheCallersListener() {
        rig.caller = Caller.ANONYMOUS.through(new KafkaListenerId("EXTERNAL", false, false));

        MetadataMessages.Response response = metadata(6);

        assertThat(response.brokers()).containsExactly(new MetadataMessages.Broker(1, "outside1", 443, null));
        assertThat(response.controllerId()).isEqualTo(1);
        assertThat(response.topics().get(0).partitions())
                .extracting(PartitionResult::errorCode, PartitionResult::leaderId)
                .containsExactly(
                        tuple(KafkaError.NONE, 1),
                        tuple(KafkaError.LISTENER_NOT_FOUND, -1),
                        tuple(KafkaError.LEADER_NOT_AVAILABLE, -1),
                        tuple(KafkaError.LEADER_NOT_AVAILABLE, -1));
        assertThat(metadata(5).topics().get(0).partitions().get(1).errorCode())
                .isEqualTo(KafkaError.LEADER_NOT_AVAILABLE);
        assertThat(rig.send(DescribeClusterMessages.API, 1, new DescribeClusterMessages.Request(false, 1, false))
                        .response()
                        .brokers())
                .extracting(DescribeClusterMessages.Broker::host)
                .containsExactly("outside1");
    }

    private MetadataMessages.Response metadata(int version) {
        return rig.send(MetadataMessages.API, version, new MetadataMessages.Request(null, false, false, false))
                .response();
    }
}
