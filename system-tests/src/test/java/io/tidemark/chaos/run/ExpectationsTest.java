package io.tidemark.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.ScriptedRun;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.FaultSpan.Harm;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.schedule.Scenario;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExpectationsTest {
    private static final Host BROKER = new Host(Host.Role.BROKER, 1);
    private static final String SEGMENT = "data/broker-1/t-0/00000000000000000000.log";
    private static final FaultSpan FAULT = fault("struck " + SEGMENT);

    @Test
    void shouldWantStatusThreeWhileTheDiskIsBad() {
        assertThat(Expectations.halts(FAULT, List.of(new ProcessExit(BROKER, 12, 3, false))))
                .isEmpty();
        assertThat(Expectations.halts(FAULT, List.of(new ProcessExit(BROKER, 12, 1, false))))
                .isPresent();
        assertThat(Expectations.halts(FAULT, List.of(new ProcessExit(BROKER, 9, 3, false))))
                .isPresent();
    }

    @Test
    void shouldWantTheHaltInTheLogThatDiverges() {
        String halt = "ERROR storage failure: the broker halts\nKafkaStorageException: " + SEGMENT + "\n";

        assertThat(Expectations.haltsAsNewFollower(FAULT, "INFO t-0 diverges from its leader 2\n" + halt))
                .isEmpty();
        assertThat(Expectations.haltsAsNewFollower(FAULT, "INFO u-0 diverges from its leader 2\n" + halt))
                .isPresent();
        assertThat(Expectations.haltsAsNewFollower(FAULT, halt + "INFO t-0 diverges from its leader 2\n"))
                .isPresent();
    }

    @Test
    void shouldWantAPowerLossToTakeBytesFromEachBroker() {
        assertThat(Expectations.takesBytes(fault("broker-1 lost 70 unflushed bytes")))
                .isEmpty();
        assertThat(Expectations.takesBytes(fault("broker-1 lost 70 unflushed bytes; broker-2 lost 0 unflushed bytes")))
                .isPresent();
    }

    @Test
    void shouldWantTheDamagedLogToBeCut() {
        assertThat(Expectations.isCutOut(FAULT, "WARN " + SEGMENT + " is cut")).isEmpty();
        assertThat(Expectations.isCutOut(FAULT, "WARN " + SEGMENT + " is truncated"))
                .isEmpty();
        assertThat(Expectations.isCutOut(FAULT, "WARN t-0 is fetched again from offset 7"))
                .isEmpty();
        assertThat(Expectations.isCutOut(
                        FAULT, "WARN cannot close " + SEGMENT + "\nWARN t-1 is fetched again from offset 7"))
                .isPresent();
    }

    // Fails if: a copy with damage in its middle may lead because it is as long as before.
    @Test
    void shouldNotLetADamagedReplicaOfFullLengthLead(@TempDir Path directory) throws IOException {
        ScriptedRun run = new ScriptedRun(directory, ScriptedRun.SHORT);
        run.sample(1, 1, 1, List.of(1), 5);
        long nowNanos = run.recording.nowNanos();
        String detail = "struck chaos-events-0/00000000000000000000.log";
        run.recording.undone(new FaultSpan("any", List.of(BROKER), detail, nowNanos, nowNanos, Harm.DAMAGED_FILES));
        run.pass(1);
        run.sample(2, 1, 2, List.of(1), 5);
        run.recording.close();

        assertThat(Expectations.unmet(Scenario.DAMAGED_REPLICA, run.folder))
                .anyMatch(complaint -> complaint.contains("was not skipped"));
    }

    @Test
    void shouldWantAnotherBrokerToLeadBeforeTheDamagedOneDoesAgain() {
        List<TopicPartition> partitions = List.of(new TopicPartition("t", 0));
        Sample before = leads(9, 1, 100);
        Sample other = new Sample(
                22,
                2,
                2,
                1,
                List.of(new Sample.Partition(0, 2, 3, 3, List.of(1, 2), List.of(2), 100, 100, List.of())),
                Map.of());

        assertThat(Expectations.isPassedOver(FAULT, List.of(before, other, leads(23, 4, 100)), partitions))
                .isEmpty();
        assertThat(Expectations.isPassedOver(FAULT, List.of(before, leads(21, 2, 100), other), partitions))
                .isPresent();
        assertThat(Expectations.isPassedOver(FAULT, List.of(before), partitions))
                .isPresent();
    }

    private static FaultSpan fault(String detail) {
        return new FaultSpan("any", List.of(BROKER), detail, 10, 20, Harm.NONE);
    }

    private static Sample leads(long timeNanos, int epoch, long offset) {
        return new Sample(
                timeNanos,
                1,
                1,
                1,
                List.of(new Sample.Partition(0, 1, epoch, epoch, List.of(1, 2), List.of(1), offset, offset, List.of())),
                Map.of());
    }
}
