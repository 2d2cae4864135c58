package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.BrokerRegistration;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a broker that gets no appends probes its disks. The simulator's brokers have no probe. */
final class SilentBrokersTest {
    private int probes;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportWhatTheProbeFindsWhileAnotherBrokerStalls(boolean probeWaits) {
        HealthReport own = afterOneRound(HealthReport.EMPTY.withStalling(true), probeWaits);

        assertThat(probes).isOne();
        assertThat(own.stalling()).isEqualTo(probeWaits);
        assertThat(own.silent()).isEmpty();
    }

    @Test
    void shouldNotProbeInAHealthyCluster() {
        HealthReport own = afterOneRound(HealthReport.EMPTY, true);

        assertThat(probes).isZero();
        assertThat(own.stalling()).isFalse();
    }

    private HealthReport afterOneRound(HealthReport ofOther, boolean probeWaits) {
        ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
        ControllerProcess process = new ControllerProcess(1, new ManualZkSession.Ensemble(), scheduler, null) {};
        StallWatchdog watchdog = new StallWatchdog();
        watchdog.probeDisksWith(() -> {
            probes++;
            return probeWaits;
        });
        HealthMonitor.Setup setup = new HealthMonitor.Setup(
                Duration.ofSeconds(6), (broker, port, timeout, response) -> {}, watchdog, null, reasons -> {});
        SilentBrokers silent = new SilentBrokers(process.ports, setup, process.controller, () -> {});
        SortedMap<Integer, BrokerRegistration> brokers =
                new TreeMap<>(Map.of(1, SilenceHistoryTest.process(1, 1), 2, SilenceHistoryTest.process(2, 2)));

        silent.reportsAre(new SilenceReports(brokers, new TreeMap<>(Map.of(2, ofOther))), true);
        silent.startIfEnabled();
        return silent.addTo(HealthReport.EMPTY);
    }
}
