package io.tidemark.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.Finding;
import io.tidemark.server.api.KafkaListenerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class MissingListenersTest {
    private static final Endpoint AT = new Endpoint("host", 1);

    private final SortedMap<Integer, BrokerRegistration> live = new TreeMap<>();
    private final MissingListeners check = new MissingListeners(
            1, List.of(new KafkaListenerId("IN", true, false), new KafkaListenerId("OUT", false, false)), () -> live);

    private void register(int id, String... names) {
        Map<String, Endpoint> named = new HashMap<>();
        List.of(names).forEach(name -> named.put(name, AT));
        live.put(
                id,
                new BrokerRegistration(id, 1, 1, AT, AT, AT, "", List.of(), -1)
                        .withKafka(AT)
                        .withKafkaListeners(named));
    }

    @Test
    void shouldNameTheBrokersThatLackAListenerUntilAllHaveIt() {
        register(1, "IN", "OUT");
        register(2, "IN");
        register(3);

        assertThat(check.findings()).extracting(Finding::subject).containsExactly("OUT");
        assertThat(check.findings().get(0).text()).contains("missing on brokers [2, 3]");

        register(2, "IN", "OUT");
        register(3, "OUT", "IN");
        assertThat(check.findings()).isEmpty();
    }

    @Test
    void shouldBlameAControllerThatDropsTheNames() {
        register(1);

        assertThat(check.findings())
                .extracting(Finding::text)
                .singleElement()
                .asString()
                .contains("the controller", "OUT");
    }
}
