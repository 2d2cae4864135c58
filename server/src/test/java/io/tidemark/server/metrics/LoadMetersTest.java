package io.tidemark.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class LoadMetersTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());

    @Test
    void shouldCountTheTimeWithoutRoom() {
        AtomicBoolean hasRoom = new AtomicBoolean();
        LoadMeters.sampleBackpressure(registry, scheduler, "clients", hasRoom::get);

        scheduler.advance(Duration.ofSeconds(3));
        hasRoom.set(true);
        scheduler.advance(Duration.ofSeconds(3));

        assertThat(registry.get("tidemark.backpressure.seconds").counter().count())
                .isEqualTo(3);
    }

    @Test
    void shouldChargeAThreadsWorkToItsPool() throws InterruptedException {
        LoadMeters.sampleThreads(registry, scheduler, scheduler.clock());

        // Its work is to take the samples.
        Thread worker = new Thread(() -> scheduler.advance(Duration.ofSeconds(20)), "cold-reads-1");
        worker.start();
        worker.join();

        assertThat(registry.get("tidemark.executor.busy.ratio")
                        .tag("pool", "cold-reads")
                        .gauge()
                        .value())
                .isStrictlyBetween(0.0, 1.0);
    }
}
