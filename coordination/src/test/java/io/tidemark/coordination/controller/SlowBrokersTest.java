package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.coordination.internal.BrokerVerdicts;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.internal.FollowerTimings.Samples;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** From samples to reports to the verdict, in four brokers with the default times. Brokers 1 and 2 lead. */
final class SlowBrokersTest {
    private static final int SETTLE = 600;
    private static final Samples LATE = new Samples(16, 4);

    private final SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
    private final SortedMap<Integer, HealthReport> reports = new TreeMap<>();
    private final SortedMap<Integer, Samples> ofFirst = new TreeMap<>();
    private final SortedMap<Integer, Samples> ofSecond = new TreeMap<>();
    private final SortedMap<Integer, Impairment> others = new TreeMap<>();
    private final BrokerVerdicts verdicts = new BrokerVerdicts();
    private long nowNs;
    private final SlowBrokers first = monitor(ofFirst);
    private final SlowBrokers second = monitor(ofSecond);

    SlowBrokersTest() {
        IntStream.rangeClosed(1, 4).forEach(id -> start(id, id));
        set(Mode.REPAIR, 100);
        after(SETTLE + 1);
    }

    @Test
    void shouldDemoteAfterFourWindowsAndAConfirmingOne() {
        sample(3, LATE);

        assertThat(secondsUntil(List.of(3))).isBetween(24, 25);
        assertThat(verdicts.current())
                .containsExactly(new Verdict(
                        3,
                        Verdict.Kind.SLOW,
                        true,
                        "leaders [1, 2] found it over 100 ms behind their other followers"));
    }

    // Cruise Control #1142: an idle broker counted as slow. Without enough samples there is no verdict.
    @Test
    void shouldNotJudgeAnIdleBroker() {
        sample(4, new Samples(1_000, 0));
        assertThat(after(SETTLE)).isEmpty();

        sample(3, new Samples(0, 3));
        assertThat(after(SETTLE)).isEmpty();
        assertThat(reports.values()).containsOnly(HealthReport.EMPTY);
    }

    @Test
    void shouldFindAFollowerThatIsSoSlowThatProducersSendLittle() {
        sample(3, new Samples(0, 5));

        assertThat(secondsUntil(List.of(3))).isBetween(84, 85);
    }

    @Test
    void shouldDemoteNoBrokerForFewLateSamplesOneLinkOrTwoBrokers() {
        sample(3, new Samples(17, 4));
        assertThat(after(60)).isEmpty();

        ofFirst.put(3, LATE);
        assertThat(after(60)).isEmpty();

        sample(3, LATE);
        sample(4, LATE);
        assertThat(after(60)).isEmpty();
    }

    @Test
    void shouldKeepToOneSlowBroker() {
        demoteAndHeal();
        sample(4, LATE);

        assertThat(after(SETTLE)).containsExactly(3);
        assertThat(after(20)).containsExactly(4);
    }

    // PD #9384: the recovery time ran from the detection. It runs from the last report, which outlasts the fault by
    // three windows.
    @Test
    void shouldCountTheHoldFromTheLastReport() {
        sample(3, LATE);
        assertThat(after(3 * SETTLE)).containsExactly(3);

        sample(3, Samples.NONE);

        assertThat(secondsUntil(List.of())).isBetween(SETTLE + 10, SETTLE + 15);
    }

    @Test
    void shouldDoubleTheHoldUntilACalmDay() {
        for (int settleTimes : List.of(1, 2, 4, 8, 16, 32, 32)) {
            demoteAndHeal();
            assertThat(secondsUntil(List.of()) / SETTLE).isEqualTo(settleTimes);
        }
        nowNs += Duration.ofDays(1).toNanos();
        demoteAndHeal();

        assertThat(secondsUntil(List.of()) / SETTLE).isEqualTo(1);
    }

    @Test
    void shouldGiveANewProcessASettleTimeAndACleanRecord() {
        demoteAndHeal();
        start(3, 33);
        sample(3, LATE);

        assertThat(secondsUntil(List.of(3))).isEqualTo(SETTLE + 1);
        sample(3, Samples.NONE);
        assertThat(secondsUntil(List.of()) / SETTLE).isEqualTo(1);
    }

    @Test
    void shouldFollowTheLiveSettings() {
        demoteAndHeal();
        set(Mode.ADVISE, 100);
        assertThat(after(1)).isEmpty();
        assertThat(verdicts.current()).extracting(Verdict::demoted).containsExactly(false);

        set(Mode.ON, 100);
        assertThat(after(1)).containsExactly(3);

        set(Mode.ON, 0);
        assertThat(after(1)).isEmpty();
        assertThat(verdicts.current()).isEmpty();
        assertThat(reports.values()).containsOnly(HealthReport.EMPTY);
    }

    @Test
    void shouldGiveWayToAFailureButNotToItsHoldDown() {
        demoteAndHeal();

        others.put(3, new Impairment(3, Impairment.Level.SUSPECT, ""));
        assertThat(after(1)).isEmpty();
        others.put(3, new Impairment(3, Impairment.Level.RECOVERING, ""));
        assertThat(after(1)).containsExactly(3);
    }

    private SlowBrokers monitor(SortedMap<Integer, Samples> eachPeriod) {
        return new SlowBrokers(threshold -> eachPeriod, verdicts, () -> nowNs, Duration.ofSeconds(1));
    }

    private void start(int id, long nonce) {
        Endpoint at = new Endpoint("broker-" + id, 9092);
        brokers.put(id, new BrokerRegistration(id, nonce, nonce, at, at, at, "", List.of(), -1));
    }

    private void set(Mode mode, int thresholdMs) {
        SortedMap<String, String> keys = new TreeMap<>();
        keys.put("autopilot.mode", mode.name().toLowerCase(Locale.ROOT));
        keys.put("broker.slow.threshold.ms", Integer.toString(thresholdMs));
        verdicts.settingsAre(LiveConfig.autopilot(BrokerPolicy.NONE.withConfigs(BrokerPolicy.CLUSTER, keys)));
    }

    private void sample(int follower, Samples eachPeriod) {
        ofFirst.put(follower, eachPeriod);
        ofSecond.put(follower, eachPeriod);
    }

    private void demoteAndHeal() {
        sample(3, LATE);
        assertThat(secondsUntil(List.of(3))).isLessThan(30);
        sample(3, Samples.NONE);
    }

    private int secondsUntil(List<Integer> demoted) {
        return IntStream.range(1, 40 * SETTLE)
                .filter(unused -> after(1).equals(demoted))
                .findFirst()
                .orElseThrow();
    }

    /** The brokers that are demoted as slow then. */
    private List<Integer> after(int seconds) {
        SortedMap<Integer, Impairment> impaired = new TreeMap<>();
        for (int round = 0; round < seconds; round++) {
            nowNs += Duration.ofSeconds(1).toNanos();
            reports.put(1, HealthReport.EMPTY.withSlow(first.observe(brokers)));
            reports.put(2, HealthReport.EMPTY.withSlow(second.observe(brokers)));
            impaired = first.addTo(others, brokers, reports);
        }
        return impaired.entrySet().stream()
                .filter(each -> each.getValue().level() == Impairment.Level.SLOW)
                .map(Map.Entry::getKey)
                .toList();
    }
}
