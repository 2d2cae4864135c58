package io.tidemark.chaos.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ClientUsage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ThrottledTest {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    @Test
    void shouldAddTheTimesOfByteQuotasByLibrary() {
        Throttled totals = Throttled.NONE
                .plusChange()
                .plus(usage("", 50, "producer_byte_rate", "consumer_byte_rate"), PERIOD)
                .plus(usage("producer-1", 10, "producer_byte_rate"), PERIOD)
                .plus(usage("producer-2", 5, "producer_byte_rate"), PERIOD)
                .plus(usage("consumer-1", 100, ClientUsage.FAIR_SHARE), PERIOD);

        assertThat(totals).isEqualTo(new Throttled(1, 1_000, 300, 3, 1));
    }

    private static ClientUsage usage(String clientId, double throttledPercentage, String... reasons) {
        return new ClientUsage("ANONYMOUS", "127.0.0.1", clientId, 0, 0, 0, 0, throttledPercentage, List.of(reasons));
    }
}
