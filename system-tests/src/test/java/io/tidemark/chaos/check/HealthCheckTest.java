package io.tidemark.chaos.check;

import static io.tidemark.chaos.check.ScriptedRun.BOTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.check.RunVerdict.Outcome;
import io.tidemark.chaos.model.ClientEvent;
import io.tidemark.chaos.model.ClientEvent.Kind;
import io.tidemark.chaos.model.DefaultClient;
import io.tidemark.chaos.model.HealthVerdict;
import io.tidemark.chaos.model.Library;
import io.tidemark.chaos.model.Role;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.model.WorkloadPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rule about {@code cluster health}, through the verdicts of whole runs. */
final class HealthCheckTest {
    private static final int KEYS = WorkloadPlan.of(2).partitions().size();

    private ScriptedRun run;
    private int partitionEpoch = -1_000;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        run = new ScriptedRun(directory, ScriptedRun.SHORT);
    }

    // Fails if: a healthy verdict beside a stuck client passes, or one within the first minute does not
    @ParameterizedTest
    @CsvSource({"59000, '', ''", "61000, LIMIT_REACHED, ''", "61000, '', health-hides-stall"})
    void shouldDemandAProblemOnceADefaultClientHasBeenStuckForAMinute(long atMs, String problem, String expected) {
        heal();
        note(DefaultClient.PRODUCER.resumedNote());
        run.pass(atMs);
        run.health(problem.isEmpty() ? new String[0] : new String[] {problem});
        run.pass(5_000);
        note(DefaultClient.ENDED);

        RunVerdict verdict = run.drain();

        assertThat(kinds(verdict)).isEqualTo(expected);
        assertThat(verdict.outcome()).isEqualTo(expected.isEmpty() ? Outcome.PASSED : Outcome.FAILED);
        assertThat(verdict.findings())
                .flatMap(Finding::examples)
                .allMatch(example -> example.text().startsWith("the default consumer"));
    }

    @Test
    void shouldAllowAHealthyVerdictOnceTheClientsHaveResumed() {
        heal();
        run.pass(70_000);
        Stream.of(DefaultClient.values()).forEach(client -> note(client.resumedNote()));
        run.health();
        note(DefaultClient.ENDED);

        assertThat(run.drain().outcome()).isEqualTo(Outcome.PASSED);
    }

    @Test
    void shouldHoldARunWithoutDefaultClientsToItsWorkload() {
        run.recording.healed();
        run.sample(1, 1, 1, BOTH, 10);
        run.pass(61_000);
        run.health();
        run.send();

        assertThat(kinds(run.drain())).isEqualTo("health-hides-stall");
    }

    @Test
    void shouldCountTheStallsOfOtherLibrariesFromTheEndOfTheirFaults() {
        Library library = Library.values()[0];
        List<Trouble> stalls = Stalls.of(List.of(
                new ClientEvent(0, seconds(10), library, Role.HARNESS, Kind.FAULTS_ENDED, List.of(), ""),
                new ClientEvent(0, seconds(80), library, Role.HARNESS, Kind.AT_END, List.of(), "")));

        assertThat(stalls)
                .hasSameSizeAs(Role.CLIENTS)
                .allMatch(stall -> stall.dueNanos() == seconds(70) && stall.untilNanos() == seconds(80));
    }

    @ParameterizedTest
    @CsvSource({"9, '', ''", "12, UNDER_REPLICATED, ''", "12, '', health-hides-risk"})
    void shouldDemandAProblemWhileAReplicaIsOutOfSync(int afterSeconds, String problem, String expected) {
        sampleFor(afterSeconds, BOTH, List.of(1), second -> 0);
        run.health(problem.isEmpty() ? new String[0] : new String[] {problem});
        sampleFor(5, BOTH, List.of(1), second -> 0);

        assertThat(kinds(run.finish())).isEqualTo(expected);
    }

    @Test
    void shouldNotMissAReplicaThatAMoveIsAdding() {
        sampleFor(1, List.of(1), List.of(1), second -> 0);
        sampleFor(20, BOTH, List.of(1), second -> 0);
        run.health();
        sampleFor(2, BOTH, List.of(1), second -> 0);

        assertThat(kinds(run.finish())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, health-hides-risk", "false, ''"})
    void shouldDemandAProblemWhileAnInSyncReplicaLacksCommittedRecords(boolean isStuck, String expected) {
        // A follower that is only sampled earlier than its leader is always a little behind.
        LongUnaryOperator lag = second -> isStuck ? second + 1 : 1;
        sampleFor(20, BOTH, BOTH, lag);
        run.health();
        sampleFor(2, BOTH, BOTH, lag);

        assertThat(kinds(run.finish())).isEqualTo(expected);
    }

    @Test
    void shouldBeInconclusiveIfHealthWasNotAsked() {
        List<Trouble> stall = List.of(Trouble.ofStall("a client", 0, seconds(100)));
        List<HealthVerdict> failed = List.of(new HealthVerdict(1, 2, List.of(HealthVerdict.UNDETERMINED)));

        assertThat(HealthCheck.check(failed, stall, List.of(), 0).shortfalls())
                .containsExactly(
                        "cluster health gave no verdict after the final heal",
                        "cluster health was not asked when a client had made no progress for 60 s after the faults");
    }

    private void heal() {
        run.recording.healed();
        run.send();
        run.sample(1, 1, 1, BOTH, 10);
    }

    private void note(String name) {
        run.recording.history().note(name, List.of());
        run.pass(1);
    }

    /** Broker 1 leads, and commits a record each second. */
    private void sampleFor(int seconds, List<Integer> replicas, List<Integer> isr, LongUnaryOperator lagOfFollower) {
        int epoch = ++partitionEpoch;
        for (int i = 0; i < seconds; i++) {
            long second = run.recording.nowNanos() / seconds(1);
            for (int broker : BOTH) {
                long end = 100 + second - (broker == 1 ? 0 : lagOfFollower.applyAsLong(second));
                List<Sample.Partition> partitions = IntStream.range(0, KEYS)
                        .mapToObj(key -> new Sample.Partition(key, 1, 1, epoch, replicas, isr, end, end, List.of()))
                        .toList();
                run.recording.sampled(new Sample(run.recording.nowNanos(), broker, 1, 1, partitions, Map.of()));
            }
            run.pass(1_000);
        }
    }

    private static long seconds(long count) {
        return TimeUnit.SECONDS.toNanos(count);
    }

    private static String kinds(RunVerdict verdict) {
        return verdict.findings().stream().map(Finding::kind).collect(Collectors.joining(" "));
    }
}
