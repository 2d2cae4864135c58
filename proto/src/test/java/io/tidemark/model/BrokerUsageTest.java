package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BrokerUsageTest {
    @Test
    void shouldKeepTheThrottledAndTheHeaviestByAnyMeasure() {
        List<ClientUsage> all = new ArrayList<>();
        for (int i = 0; i < BrokerUsage.MAX_CLIENTS; i++) {
            all.add(new ClientUsage("u", "", "writer-" + i, 1_000, 0, 1, 0.1, 0, List.of()));
        }
        all.add(new ClientUsage("u", "", "idle", 1, 0, 0, 0, 0, List.of()));
        all.add(new ClientUsage("u", "", "poller", 1, 0, 1, 90, 0, List.of()));
        all.add(new ClientUsage("u", "", "throttled", 1, 0, 0, 0, 99, List.of("producer_byte_rate")));

        BrokerUsage usage = BrokerUsage.ofHeaviest(all);

        assertThat(usage.omitted()).isEqualTo(3);
        assertThat(usage.clients())
                .extracting(ClientUsage::clientId)
                .hasSize(BrokerUsage.MAX_CLIENTS)
                .startsWith("throttled", "poller")
                .doesNotContain("idle");
    }
}
