package io.tidemark.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.server.quota.ClientName;
import io.tidemark.server.quota.LoopLoad;
import io.tidemark.server.quota.Throttling;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ClientMetersTest {
    private static final String NAME = "tidemark.client.produce.rate.bytes";

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final Throttling throttling = new Throttling(scheduler.clock(), () -> false);
    private final MeterRegistry registry = new SimpleMeterRegistry();

    @BeforeEach
    void register() {
        ClientMeters.register(registry, scheduler, throttling);
    }

    private void produce(String user, long bytes) {
        throttling
                .open(new ClientName(user, "", ""), new LoopLoad(), scheduler::schedule)
                .produced(bytes);
    }

    private Gauge gauge(String user) {
        return registry.get(NAME).tag("user", user).gauge();
    }

    /** A scrape fails if it sees a series before and after it was registered again. */
    @Test
    void shouldKeepTheMeterOfAClientWhileItsValueChanges() {
        produce("ann", 5_000);
        scheduler.advance(ClientMeters.REFRESH);
        Gauge first = gauge("ann");
        assertThat(first.value()).isEqualTo(1_000);

        produce("ann", 25_000);
        scheduler.advance(ClientMeters.REFRESH);

        assertThat(gauge("ann")).isSameAs(first);
        assertThat(first.value()).isEqualTo(3_000);
    }

    @Test
    void shouldSumTheSmallerClientsAndDropTheIdleOnes() {
        for (int i = 1; i <= ClientMeters.MAX_SERIES + 2; i++) {
            produce("user" + i, 5L * i);
        }
        scheduler.advance(ClientMeters.REFRESH);
        assertThat(registry.get(NAME).gauges()).hasSize(ClientMeters.MAX_SERIES + 1);
        assertThat(gauge("(others)").value()).isEqualTo(3);

        scheduler.advance(ClientMeters.REFRESH);

        assertThat(registry.get(NAME).gauges()).containsExactly(gauge("(others)"));
    }
}
