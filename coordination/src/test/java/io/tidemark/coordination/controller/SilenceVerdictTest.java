package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.Impairment.Level;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With the default settings, so a round is 250 ms. */
final class SilenceVerdictTest {
    private static final int HOUR = 4 * 3_600;
    private static final Map<Integer, Level> FIRST_DEMOTED = Map.of(1, Level.UNRESPONSIVE);

    private final SilenceVerdict verdict = new SilenceVerdict(SafetyRules.ALL);
    private final SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
    private final SortedMap<Integer, HealthReport> reports = new TreeMap<>();
    private Mode mode = Mode.REPAIR;
    private boolean current = true;

    /** A monotonic clock has no fixed origin. */
    private long nowNs = Long.MAX_VALUE - Duration.ofSeconds(11).toNanos();

    @BeforeEach
    void warmUp() {
        register(3);
    }

    @Test
    void shouldDemoteAfterOneConfirmingRoundAndThenHoldDown() {
        report(1, 2, 3);
        assertThat(after(0)).isEmpty();
        assertThat(after(1)).isEqualTo(FIRST_DEMOTED);

        reports.clear();
        assertThat(after(119)).isEqualTo(Map.of(1, Level.RECOVERING));
        assertThat(after(1)).isEmpty();
    }

    /** Also the case of an older broker, which reports nothing. */
    @Test
    void shouldNotDemoteForHalfOfTheWitnesses() {
        report(1, 2);

        assertThat(after(20)).isEmpty();
    }

    @Test
    void shouldDemoteForAStallButNotForAWarningThatIsWithdrawnLate() {
        reports.put(1, HealthReport.EMPTY.withStalling(true));
        assertThat(after(20)).isEmpty();

        report(1, 1);
        assertThat(after(1)).isEqualTo(FIRST_DEMOTED);
    }

    @Test
    void shouldDemoteNeitherTheFirstNorTheLastWhenAllStall() {
        report(1, 1);
        reports.put(2, HealthReport.EMPTY.withStalling(true));
        assertThat(after(3)).isEmpty();
        report(2, 2);
        report(3, 3);
        assertThat(after(20)).isEmpty();
        reports.headMap(3).clear();
        assertThat(after(5)).isEmpty();

        assertThat(after(1)).as("it is not just the last").isEqualTo(Map.of(3, Level.UNRESPONSIVE));
    }

    @Test
    void shouldIgnoreWhatTheSilentBrokerSaysOfOthers() {
        report(1, 2, 3);
        report(2, 1);

        assertThat(after(1)).isEqualTo(FIRST_DEMOTED);
    }

    @Test
    void shouldNotDemoteTheOnlyBroker() {
        brokers.tailMap(2).clear();
        report(1, 1);

        assertThat(after(20)).isEmpty();
    }

    @Test
    void shouldDemoteAgainOnlyAfterAnHourWithoutAVerdict() {
        assertThat(fallsSilent()).isEqualTo(FIRST_DEMOTED);
        for (int relapse = 0; relapse < 2; relapse++) {
            after(HOUR - 2);
            assertThat(fallsSilent()).isEmpty();
            assertThat(verdict.verdicts()).extracting(Verdict::demoted).containsExactly(false);
        }
        after(HOUR);
        assertThat(fallsSilent()).isEqualTo(FIRST_DEMOTED);
    }

    @Test
    void shouldRememberAProcessThroughALostSessionAndTheModeOff() {
        fallsSilent();
        verdict.clear();
        assertThat(verdict.impairments()).isEmpty();
        brokers.remove(1);
        after(1);
        register(3);

        assertThat(fallsSilent()).isEmpty();
    }

    @Test
    void shouldJudgeANewProcessAfreshAfterTenSeconds() {
        fallsSilent();
        brokers.put(1, SilenceHistoryTest.process(1, 77));
        report(1, 2, 3);

        assertThat(after(39)).isEmpty();
        assertThat(after(1)).isEqualTo(FIRST_DEMOTED);
    }

    @Test
    void shouldFollowTheMode() {
        mode = Mode.ADVISE;
        report(1, 2, 3);
        assertThat(after(20)).isEmpty();
        assertThat(verdict.verdicts()).extracting(Verdict::demoted).containsExactly(false);

        mode = Mode.ON;
        assertThat(after(0)).isEqualTo(FIRST_DEMOTED);
        mode = Mode.ADVISE;
        assertThat(after(0)).isEmpty();
        mode = Mode.ON;
        assertThat(after(20)).as("that was its one demotion").isEmpty();
    }

    @Test
    void shouldNotConfirmWhilePausedOrDisconnected() {
        report(1, 2, 3);
        after(0);
        nowNs += Duration.ofSeconds(1).toNanos();
        assertThat(after(0)).isEmpty();
        current = false;
        assertThat(after(20)).isEmpty();

        current = true;
        assertThat(after(1)).isEqualTo(FIRST_DEMOTED);
    }

    @Test
    void shouldAskSevenWitnessesAmongAHundredBrokers() {
        register(100);
        assertThat(Witnesses.watchedBy(2, brokers))
                .extracting(BrokerRegistration::id)
                .containsExactly(1, 100, 99, 98, 97, 96, 95);

        report(99, 100, 1, 2, 7, 98);
        assertThat(after(20)).isEmpty();
        report(99, 6);
        assertThat(after(1)).isEqualTo(Map.of(99, Level.UNRESPONSIVE));
    }

    private void register(int count) {
        IntStream.rangeClosed(1, count).forEach(id -> brokers.put(id, SilenceHistoryTest.process(id, id)));
        after(SilenceVerdict.WARM_UP_ROUNDS);
    }

    private Map<Integer, Level> fallsSilent() {
        report(1, 2, 3);
        Map<Integer, Level> levels = after(1);
        reports.clear();
        return levels;
    }

    private void report(int about, int... reporters) {
        long nonce = Objects.requireNonNull(brokers.get(about)).processNonce();
        HealthReport report = HealthReport.EMPTY.withSilent(new TreeMap<>(Map.of(about, nonce)));
        IntStream.of(reporters).forEach(reporter -> reports.put(reporter, report));
    }

    private Map<Integer, Level> after(int rounds) {
        AutopilotSettings usual = AutopilotSettings.DEFAULTS;
        AutopilotSettings settings = new AutopilotSettings(
                mode, usual.gone(), usual.settle(), 80, 1_000, usual.window(), usual.silence(), usual.slow());
        SilenceReports read = new SilenceReports(brokers, reports);
        verdict.evaluate(read, current, settings, nowNs);
        for (int round = 0; round < rounds; round++) {
            nowNs += Duration.ofMillis(250).toNanos();
            verdict.evaluate(read, current, settings, nowNs);
        }
        Map<Integer, Level> levels = new TreeMap<>();
        verdict.impairments().forEach((id, impairment) -> levels.put(id, impairment.level()));
        return levels;
    }
}
