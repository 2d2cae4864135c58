package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.Impairment.Level;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.coordination.zookeeper.HealthReport.Symptom;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who cannot serve, by the reports of all brokers. Each process has its broker's id as its nonce. */
final class HealthVerdictTest {
    private final HealthVerdict verdict = new HealthVerdict();
    private final SortedMap<Integer, HealthReport> reports = new TreeMap<>();

    @Test
    void shouldDemoteAnIsolatedBrokerAndNotThoseThatItReports() {
        report(1, Symptom.PEER_UNREACHABLE, 2, 3);
        report(2, Symptom.PEER_UNREACHABLE, 1);
        report(3, Symptom.PEER_UNREACHABLE, 1);

        assertThat(after(HealthVerdict.CONFIRMING_ROUNDS, 3)).isEqualTo(Map.of(1, Level.SUSPECT));
        assertThat(verdict.shouldReplace(1, 2)).isFalse();
        assertThat(after(1, 3)).isEqualTo(Map.of(1, Level.UNRESPONSIVE));
        assertThat(verdict.shouldReplace(1, 2)).isTrue();
        assertThat(verdict.shouldReplace(2, 1)).isFalse();
    }

    @Test
    void shouldDemoteNobodyForOneBrokenLinkOrWhenAPeerReportsNothing() {
        report(1, Symptom.PEER_UNREACHABLE, 2);
        report(2, Symptom.PEER_UNREACHABLE, 1);

        assertThat(after(10, 3)).isEmpty();
        assertThat(verdict.shouldReplace(1, 3)).isFalse();
    }

    @Test
    void shouldBelieveTheOtherOfTwoBrokersUnlessItIsReportedToo() {
        report(2, Symptom.CLIENT_UNREACHABLE, 1);
        assertThat(after(10, 2)).isEqualTo(Map.of(1, Level.UNRESPONSIVE));

        report(1, Symptom.CLIENT_UNREACHABLE, 2);
        assertThat(after(1, 2)).isEmpty();
    }

    @Test
    void shouldDemoteNobodyWhenAllStallWithinTheConfirmingRounds() {
        for (int id = 1; id <= 3; id++) {
            report(id, Symptom.STALLED, id);
            assertThat(after(1, 3)).doesNotContainValue(Level.UNRESPONSIVE);
        }

        assertThat(after(10, 3)).isEmpty();
    }

    @Test
    void shouldOnlyReplaceAControllerThatIsReachedButReachesNobody() {
        report(1, Symptom.PEER_UNREACHABLE, 2, 3);

        assertThat(after(10, 3)).isEmpty();
        assertThat(verdict.shouldReplace(1, 2)).isTrue();
    }

    @Test
    void shouldHoldABrokerDownWhileMostReportsStillNameIt() {
        report(2, Symptom.RECOVERING, 1);
        report(3, Symptom.PEER_UNREACHABLE, 1);

        assertThat(after(10, 3)).isEqualTo(Map.of(1, Level.RECOVERING));
    }

    @Test
    void shouldIgnoreAnotherProcessAnUnregisteredReporterAndWhatItCannotRead() {
        reports.put(
                1,
                HealthReport.decode(
                        "{\"version\":2,\"findings\":{\"1\":{\"processNonce\":\"1\",\"symptom\":\"NEW\"}}}"));
        reports.put(
                2,
                HealthReport.decode(
                        "{\"version\":1,\"findings\":{\"2\":{\"processNonce\":\"9\",\"symptom\":\"STALLED\"}}}"));
        report(3, Symptom.PEER_UNREACHABLE, 1);

        assertThat(after(10, 2)).isEmpty();
        assertThat(HealthReport.decode("not json")).isEqualTo(HealthReport.EMPTY);
    }

    private void report(int reporter, Symptom symptom, int... about) {
        SortedMap<Integer, HealthReport.Finding> findings = new TreeMap<>();
        IntStream.of(about).forEach(id -> findings.put(id, new HealthReport.Finding(id, symptom)));
        reports.put(reporter, HealthReport.decode(new HealthReport(findings).encode()));
    }

    private Map<Integer, Level> after(int rounds, int brokerCount) {
        SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
        for (int id = 1; id <= brokerCount; id++) {
            Endpoint at = new Endpoint("broker-" + id, 9092);
            brokers.put(id, new BrokerRegistration(id, id, id, at, at, at, "", List.of(), -1));
        }
        Map<Integer, Level> levels = new TreeMap<>();
        for (int round = 0; round < rounds; round++) {
            levels.clear();
            verdict.nextRound(brokers, reports).forEach((id, impairment) -> levels.put(id, impairment.level()));
        }
        return levels;
    }
}
