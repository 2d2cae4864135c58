package io.tidemark.chaos.check;

import static io.tidemark.chaos.check.ScriptedRun.BOTH;
import static io.tidemark.chaos.check.ScriptedRun.ONE;
import static io.tidemark.chaos.check.ScriptedRun.SHORT;
import static io.tidemark.chaos.check.ScriptedRun.TWO;
import static io.tidemark.chaos.model.WorkloadPlan.EVENTS;
import static io.tidemark.chaos.model.WorkloadPlan.KEYED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.FaultSpan.Harm;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Promises;
import io.tidemark.chaos.model.Promises.Durability;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.Sample;
import io.tidemark.checker.Standing;
import io.tidemark.history.Phase;
import io.tidemark.history.SendMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each check of a run, shown to fail on a folder that differs from a passing one in that point alone. */
final class RunCheckTest {
    @TempDir
    Path directory;

    private ScriptedRun run;

    @BeforeEach
    void begin() throws IOException {
        run = new ScriptedRun(directory, SHORT);
    }

    @Test
    void shouldPassARunWithoutAnomaliesAndStoreItsVerdict() {
        run.fault("kill", ONE, Harm.NONE);
        RunVerdict verdict = run.finish();

        assertThat(verdict.exitCode()).isZero();
        assertThat(verdict.findings()).isEmpty();
        assertThat(RunCheck.stored(run.folder)).isEqualTo(verdict);
        assertThat(directory.resolve("history.edn")).content().contains(":f :send");
    }

    @ParameterizedTest
    @CsvSource({"ACKS_ALL,ALL,1", "ACKS_ALL,LEADER,0", "ACKS_LEADER,LEADER,1", "ACKS_LEADER,NONE,0", "MAY_LOSE,ALL,0"})
    void shouldFailOnALossOnlyIfTheRecordWasPromised(Durability durability, SendMode.Acks acks, int exitCode)
            throws IOException {
        promise(SHORT.with(durability));
        run.send(new SendMode(acks, SendMode.Idempotence.OFF), Phase.OK);
        run.loseLastRecord();
        RunVerdict verdict = run.finish();

        assertThat(verdict.exitCode()).isEqualTo(exitCode);
        assertThat(verdict.findings()).extracting(Finding::kind).contains("unseen");
    }

    @Test
    void shouldGiveExamplesFromBothEndsOfALoss() {
        for (int i = 0; i < 30; i++) {
            run.send();
            run.loseLastRecord();
        }
        List<Finding.Example> examples = run.finish().findings().get(0).examples();

        assertThat(examples).hasSize(10);
        assertThat(examples.get(0).text()).contains("value 1,");
        assertThat(examples.get(9).text()).contains("value 30,");
    }

    @Test
    void shouldMissAnAcknowledgedRecordOfAnOperationThatEndedUnknown() {
        run.send(SendMode.STRICT, Phase.INFO);
        run.send(SendMode.STRICT, Phase.INFO);
        run.loseLastRecord();

        assertThat(illegal(run.finish(), "partly-acked-unseen")).containsExactly("chaos-events-0: value 2, offset 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {Recording.STUCK, Recording.CLIENT_ERROR, Recording.EXPECTATION_FAILED})
    void shouldFailOnWhatTheRunNoted(String note) {
        run.recording.history().note(note, List.of("why"));

        assertThat(illegal(run.finish(), note)).singleElement().asString().contains("why");
    }

    @Test
    void shouldFindAHighWatermarkThatFallsWithoutDamage() {
        run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        run.sample(1, 1, 0, BOTH, 5);
        run.sample(1, 1, 0, BOTH, 4);
        run.fault("bit-flip", TWO, Harm.DAMAGED_FILES);

        assertThat(illegal(run.finish(), "high-watermark-fell"))
                .hasSize(7)
                .contains("chaos-events-0 on broker-2: from 5 to 4")
                .doesNotContain("chaos-events-0 on broker-1: from 5 to 4");
    }

    @Test
    void shouldFindACutThatNoSampleSaw() throws IOException {
        run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        String warning =
                "10:00 WARN  [a] Replica chaos-events-0 was truncated below its high watermark 86, which is 76 now";
        Files.writeString(run.folder.log(ONE), warning);
        Files.writeString(run.folder.log(TWO), warning);

        assertThat(illegal(run.finish(), "committed-records-cut")).containsExactly("broker-2.log:1: " + warning);
    }

    @Test
    void shouldLetANewProcessAndANewReplicaBeginLower() {
        run.sample(1, 1, 0, BOTH, 5);
        run.sample(2, 1, 0, BOTH, 4);
        run.sample(2, 1, 0, BOTH, -1);
        run.sample(2, 1, 0, BOTH, 0);

        assertThat(run.finish().findings()).isEmpty();
    }

    @Test
    void shouldFindTwoLeadersOfOneEpoch() {
        run.sample(1, 1, 3, BOTH, 0);
        run.sample(1, -1, 3, BOTH, 0);
        run.sample(1, 2, 3, BOTH, 0);

        assertThat(illegal(run.finish(), "two-leaders"))
                .hasSize(4)
                .contains("chaos-events-0: brokers [1, 2] in leader epoch 3");
    }

    @ParameterizedTest
    @CsvSource({"90000,0", "90001,1"})
    void shouldHoldTheRecoveryToItsLimit(long recoveryMs, int exitCode) {
        run.sample(1, 1, 0, BOTH, 0);
        run.recording.healed();
        run.send();
        run.sample(1, 1, 0, List.of(1), 0);
        run.pass(recoveryMs - 2);
        run.sample(1, 1, 0, BOTH, 0);
        RunVerdict verdict = run.drain();

        assertThat(verdict.totals().recoveryMs()).isEqualTo(recoveryMs);
        assertThat(verdict.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void shouldNotTakeAClusterThatAcknowledgesNothingForRecovered() {
        run.send();
        run.recording.healed();
        run.sample(1, 1, 0, BOTH, 0);

        assertThat(illegal(run.drain(), "not-recovered"))
                .singleElement()
                .asString()
                .contains("all writable: never");
    }

    @ParameterizedTest
    @CsvSource({"1,3,0,false,0", "2,3,0,false,1", "1,1,0,false,1", "1,3,11000,false,1", "2,137,0,true,0", "2,1,0,true,1"
    })
    void shouldExcuseAnExitOnlyByThatBrokersDiskAtThatTime(
            int broker, int status, long laterMs, boolean requested, int exitCode) {
        run.fault("full-disk", ONE, Harm.FAILING_DISK);
        run.pass(laterMs);
        run.recording.exited(
                new ProcessExit(new Host(Host.Role.BROKER, broker), run.recording.nowNanos(), status, requested));

        assertThat(run.finish().exitCode()).isEqualTo(exitCode);
    }

    @Test
    void shouldExcuseOnlyTheErrorsThatFitABrokersFaults() throws IOException {
        run.fault("full-disk", ONE, Harm.FAILING_DISK);
        run.fault("bit-flip", TWO, Harm.DAMAGED_FILES);
        String log = """
                10:00 ERROR [a] SegmentScrubber x cannot be read
                java.io.IOException: injected
                10:01 ERROR [a] LogHealth chaos-events-0 damaged from offset 3
                10:02 ERROR [a] FailureRouter a task failed
                java.lang.NullPointerException
                """;
        Files.writeString(run.folder.log(ONE), log);
        Files.writeString(run.folder.log(TWO), log);
        Files.writeString(run.folder.logs().resolve("broker-2.out"), "Exception in thread \"a\"\n");

        assertThat(illegal(run.finish(), "log-error"))
                .map(text -> text.substring(0, text.indexOf(": ")))
                .containsExactlyInAnyOrder(
                        "broker-1.log:3", "broker-1.log:4", "broker-2.log:1", "broker-2.log:4", "broker-2.out:1");
    }

    @ParameterizedTest
    @CsvSource({EVENTS + ",0,b", EVENTS + ",1,a", KEYED + ",0,b", KEYED + ",1,a"})
    void shouldFindReplicasThatDiffer(String topic, int epoch, String value) throws IOException {
        run.store(ONE, topic, 0, 0, "a");
        run.store(TWO, topic, 0, epoch, value);

        assertThat(illegal(run.finish(), "replicas-differ"))
                .singleElement()
                .asString()
                .startsWith(topic + "-0");
    }

    @Test
    void shouldFindAnInSyncReplicaThatLacksASegment() throws IOException {
        run.store(ONE, EVENTS, 0, 0, "a");

        assertThat(illegal(run.finish(), "replicas-differ"))
                .singleElement()
                .asString()
                .startsWith("chaos-events-0");
    }

    @Test
    void shouldLetReplicasDifferByCompactionAndAboveTheHighWatermark() throws IOException {
        run.store(ONE, KEYED, 0, 0, "old");
        run.store(ONE, KEYED, 1, 0, "new");
        run.store(TWO, KEYED, 1, 0, "new");
        run.store(ONE, EVENTS, 10, 0, "uncommitted");
        RunVerdict verdict = run.finish();

        assertThat(verdict.findings()).isEmpty();
        assertThat(verdict.totals().comparedBatches()).isEqualTo(8 * 10 + 1);
    }

    @Test
    void shouldFindDamageThatWasNeverHealed() throws IOException {
        Path flipped = run.store(ONE, EVENTS, 0, 0, "a");
        byte[] bytes = Files.readAllBytes(flipped);
        Files.write(run.store(TWO, EVENTS, 0, 0, "a"), Arrays.copyOf(bytes, bytes.length - 1));
        bytes[bytes.length - 2] ^= 1;
        Files.write(flipped, bytes);

        assertThat(illegal(run.finish(), "replica-damaged")).hasSize(2);
    }

    @Test
    void shouldCallARunInWhichTooLittleHappenedInconclusive() throws IOException {
        promise(Promises.STANDARD);
        run.sample(1, 1, 0, BOTH, 0);
        RunVerdict verdict = run.finish();

        assertThat(verdict.exitCode()).isEqualTo(2);
        assertThat(verdict.shortfalls())
                .containsExactly(
                        "faults: 0, needed: 4",
                        "acknowledged records: 1, needed: 10000",
                        "leader changes: 0, needed: 1");
    }

    @Test
    void shouldPassARunThatJustReachesTheMinimum() throws IOException {
        promise(SHORT.with(new Promises.Minimum(1, 1, 4)));
        run.sample(1, 2, 0, BOTH, 0);
        run.fault("kill", TWO, Harm.NONE);

        assertThat(run.finish().exitCode()).isZero();
    }

    @Test
    void shouldNeitherPassNorFailAnInterruptedRun() {
        run.send();

        assertThat(run.check().exitCode()).isEqualTo(2);
    }

    @Test
    void shouldNotPassWithoutLogsOrFiles() throws IOException {
        Files.delete(run.folder.log(ONE));
        Files.move(run.folder.data(TWO), directory.resolve("elsewhere"));

        assertThat(run.finish().shortfalls())
                .containsExactly("logs/broker-1.log is missing", "data/broker-2 is missing");
    }

    @Test
    void shouldNameTheFileThatMakesNoSense() throws IOException {
        Files.writeString(directory.resolve("faults.jsonl"), "{\"hosts\":[\"toaster\"]}\n");

        assertThatIllegalArgumentException().isThrownBy(run::finish).withMessageContaining("faults.jsonl, line 1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RunCheck.check(new RunFolder(run.folder.logs())))
                .withMessageContaining("run.json is missing");
    }

    @ParameterizedTest
    @CsvSource({"0,6", "10001,8"})
    void shouldLetOnlyAReplicaThatWasJustMovedBeginAnewBetweenTwoSamples(long laterMs, int falls) {
        run.fault("reassignment", ONE, Harm.NONE);
        run.pass(laterMs);
        run.sample(1, 1, 0, BOTH, 5);
        run.sample(1, 1, 0, BOTH, 0);

        assertThat(illegal(run.finish(), "high-watermark-fell")).hasSize(falls);
    }

    @ParameterizedTest
    @CsvSource({
        "chaos-events-0 cannot be cleaned,0",
        "chaos-keyed-0 cannot be cleaned,1",
        "chaos-events-1 damaged,1",
        "chaos-events-01 damaged,1"
    })
    void shouldLetDamageExcuseItsOwnPartitionOnly(String error, int exitCode) throws IOException {
        run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        Files.writeString(run.folder.log(ONE), "10:00 ERROR [a] " + error);

        assertThat(run.finish().exitCode()).isEqualTo(exitCode);
    }

    @Test
    void shouldFindReplicasThatAllLackTheirEnd() throws IOException {
        Files.delete(run.store(ONE, EVENTS, 9, 1, "last"));
        Files.delete(run.store(TWO, EVENTS, 9, 1, "last"));

        assertThat(illegal(run.finish(), "replica-damaged")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"history.jsonl", "faults.jsonl", "exits.jsonl", "samples.jsonl"})
    void shouldNotPassWithAFileThatLacksItsLastLine(String name) throws IOException {
        run.fault("kill", ONE, Harm.NONE);
        run.recording.history().note(Recording.DRAINED, List.of());
        assertThat(run.finish().exitCode()).isZero();
        List<String> lines = Files.readAllLines(directory.resolve(name));
        Files.write(directory.resolve(name), lines.subList(0, lines.size() - 1));

        assertThat(run.check().exitCode()).isNotZero();
    }

    @Test
    void shouldCallWhatAKilledHarnessLeavesInconclusive() throws IOException {
        run.send();
        run.recording.exited(new ProcessExit(ONE, run.recording.nowNanos(), 3, false));
        run.recording.close();
        Files.delete(run.folder.ednHistory());
        Files.writeString(run.folder.history(), "{\"index\":2,\"ti", StandardOpenOption.APPEND);

        assertThat(run.check().exitCode()).isEqualTo(2);
    }

    @Test
    void shouldNotPassAScriptWhoseFaultDidNotStrike() {
        run.recording.history().note(Recording.LEFT_OUT, List.of("pause"));

        assertThat(run.finish().shortfalls()).singleElement().asString().contains("pause");
    }

    @ParameterizedTest
    @CsvSource({"WARN,CONNECTION_LOST,0", "ERROR,CONNECTION_LOST,1", "ERROR,NO_NODE,1"})
    void shouldExcuseNoErrorOfANewController(String level, String reason, int exitCode) throws IOException {
        run.fault("session-loss", ONE, Harm.NONE);
        Files.writeString(
                run.folder.log(ONE), "10:00 " + level + " [a] the controller cannot start: cannot read /a: " + reason);

        assertThat(run.finish().exitCode()).isEqualTo(exitCode);
    }

    // Fails if: a gap in a compacted log, or one that all replicas have, passes.
    @ParameterizedTest
    @CsvSource({EVENTS + ",4", KEYED + ",4", KEYED + ",0"})
    void shouldFindAGapBelowTheHighWatermark(String topic, long offset) throws IOException {
        Files.delete(run.store(ONE, topic, offset, 0, "a"));
        Files.delete(run.store(TWO, topic, offset, 0, "a"));

        assertThat(illegal(run.finish(), "replica-damaged"))
                .hasSize(2)
                .allMatch(text -> text.endsWith("where offset " + offset + " was expected"));
    }

    // Fails if: a directory that was set aside counts as the replica, or its report is not excused.
    @Test
    void shouldLetADamagedDirectoryBeSetAside() throws IOException {
        run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        String name = "chaos-events-0.unknown-topic-stray";
        Files.writeString(
                Files.createDirectory(run.folder.data(ONE).resolve(name)).resolve("0.log"), "torn");
        process(
                "ERROR chaos-events-0/partition.metadata is damaged",
                "ERROR chaos-events-0 has no readable topic id and was moved aside to " + name);

        assertThat(run.finish().exitCode()).isZero();
    }

    // Fails if: a bad disk excuses a process that ended before it or started after it, or a silent process shifts the
    // count.
    @Test
    void shouldExcuseStorageErrorsOnlyInAProcessThatMetTheBadDisk() throws IOException {
        process("ERROR IOException before");
        process();
        run.recording.starting(ONE);
        run.fault("disk-full", ONE, Harm.FAILING_DISK);
        Files.move(run.folder.log(ONE), run.folder.logs().resolve("broker-1.1.log"));
        Files.writeString(run.folder.log(ONE), "10:00 ERROR IOException during, and torn");
        run.recording.exited(new ProcessExit(ONE, run.recording.nowNanos(), 3, false));
        process("ERROR IOException after");

        assertThat(illegal(run.finish(), "log-error"))
                .map(text -> text.substring(text.lastIndexOf(' ') + 1))
                .containsExactlyInAnyOrder("before", "after");
    }

    @ParameterizedTest
    @CsvSource({
        "true,zookeeper-restore,log.cleanup.paused,1",
        "false,zookeeper-restore,log.cleanup.paused,2",
        "true,kill,log.cleanup.paused,2",
        "true,zookeeper-restore,log.retention.ms,2"
    })
    void shouldExcuseOnlyAnOlderReleaseThatSkipsThePauseOfARestore(
            boolean hasOlderRelease, String nemesis, String key, int illegal) throws IOException {
        String entry = "ERROR this version does not understand the settings [" + key + "] of the cluster";
        process(entry);
        run.fault(nemesis, TWO, Harm.NONE);
        process(entry);
        run.finish();

        ProcessCheck check = new ProcessCheck(run.folder, new Excuses(run.folder.faults()), hasOlderRelease);

        assertThat(check.logErrors(List.of(ONE)).illegal()).isEqualTo(illegal);
    }

    // Fails if: the process that the heal of a read-only disk starts is taken to have met the fault.
    @Test
    void shouldNotExcuseTheProcessThatAHealStarts() {
        Excuses excuses =
                new Excuses(List.of(new FaultSpan("disk-read-only", List.of(ONE), "", 10, 20, Harm.FAILING_DISK)));

        assertThat(excuses.livedOnFailingDisk(ONE, 15, 18)).isTrue();
        assertThat(excuses.livedOnFailingDisk(ONE, 19, 99)).isFalse();
    }

    // Fails if: damage excuses what was logged before it, or only what the next process logs.
    @ParameterizedTest
    @CsvSource({
        "WARN  chaos-events-0 was cut below its high watermark,committed-records-cut",
        "ERROR chaos-events-0 is damaged,log-error"
    })
    void shouldLetDamageExcuseOnlyLaterProcesses(String entry, String kind) throws IOException {
        process(entry + " before");
        run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        process();
        process(entry, entry);

        assertThat(illegal(run.finish(), kind)).singleElement().asString().endsWith("before");
    }

    // Fails if: damage excuses truncations for the rest of the run.
    @ParameterizedTest
    @CsvSource({"1,2", "2,1"})
    void shouldLetEachDamageExcuseOneRepair(int damages, int unexplained) throws IOException {
        for (int i = 0; i < damages; i++) {
            run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        }
        for (int pid = 1; pid <= 3; pid++) {
            process("WARN  chaos-events-0 was cut below its high watermark");
            run.sample(pid, 1, 0, BOTH, 5);
            run.sample(pid, 1, 0, BOTH, 4);
            run.pass(11_000);
        }

        RunVerdict verdict = run.finish();

        assertThat(verdict.summary())
                .anyMatch(line -> line.startsWith("  committed-records-cut (" + unexplained + ")"))
                .anyMatch(line -> line.startsWith("  allowed: high-watermark-fell (" + damages + ")"));
    }

    // Fails if: damage excuses truncations for the rest of the run.
    @ParameterizedTest
    @CsvSource({"1,0", "2,1"})
    void shouldFailByASecondCutOfACopyThatWasDamagedOnce(int cuts, int exitCode) throws IOException {
        run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        for (int i = 0; i < cuts; i++) {
            process("WARN  chaos-events-0 was cut below its high watermark");
        }

        assertThat(run.finish().exitCode()).isEqualTo(exitCode);
    }

    // Fails if: damage excuses a falling high watermark for the rest of the run.
    @ParameterizedTest
    @CsvSource({"1,0", "2,1"})
    void shouldFailByASecondFallOfACopyThatWasDamagedOnce(int falls, int exitCode) {
        run.fault("bit-flip", ONE, Harm.DAMAGED_FILES);
        for (int i = 0; i < falls; i++) {
            sampleFirstCopy(5);
            sampleFirstCopy(4);
            run.pass(11_000);
        }

        assertThat(run.finish().exitCode()).isEqualTo(exitCode);
    }

    /** The first broker reports only the first partition. */
    private void sampleFirstCopy(long highWatermark) {
        Sample.Partition copy = new Sample.Partition(0, 1, 0, 0, BOTH, BOTH, highWatermark, highWatermark, List.of());
        run.recording.sampled(new Sample(run.recording.nowNanos(), 1, 1, 1, List.of(copy), Map.of()));
        run.pass(1);
    }

    /** A process of the first broker starts, logs these entries and is killed. */
    private void process(String... entries) throws IOException {
        run.pass(1);
        run.recording.starting(ONE);
        for (String entry : entries) {
            Files.writeString(run.folder.log(ONE), "10:00 " + entry + "\n", StandardOpenOption.APPEND);
        }
        run.pass(1);
        run.recording.exited(new ProcessExit(ONE, run.recording.nowNanos(), 137, true));
        run.pass(1);
    }

    private void promise(Promises promises) throws IOException {
        run.recording.close();
        run = new ScriptedRun(directory, promises);
    }

    /** The illegal examples of a run that must have failed by that kind alone. */
    private static List<String> illegal(RunVerdict verdict, String kind) {
        assertThat(verdict.illegalKinds()).containsExactly(kind);
        assertThat(verdict.exitCode()).isEqualTo(1);
        return verdict.findings().get(0).examples().stream()
                .filter(example -> example.standing() == Standing.BAD)
                .map(Finding.Example::text)
                .toList();
    }
}
