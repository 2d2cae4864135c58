package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.tidemark.core.log.FaultSweep.Effect;
import io.tidemark.core.log.FaultSweep.Scenario;
import io.tidemark.sweep.Tolerance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Every file operation of every one of {@link FaultScenarios} goes wrong once. */
final class FaultSweepTest {
    private static final Duration PATIENCE = Duration.ofSeconds(280);
    private static final int SHOWN = 12;
    private static final int ENDINGS_IN_TURN = SweptLog.Ending.values().length;

    // S13, S15, S46, S50, KAFKA-10778. Fails if: LogTruncator.find throws without fencing the log.
    @Test
    @Timeout(300)
    void shouldFenceOrTolerateWhicheverOperationFails() {
        Set<String> tolerated = sweep(Effect.FAIL, ENDINGS_IN_TURN);
        // A list that names what never happens would hide what does.
        assertThat(tolerated)
                .containsExactlyInAnyOrderElementsOf(
                        Tolerance.ALL.stream().map(Tolerance::pattern).toList());
    }

    // KAFKA-10778, KAFKA-6834. Fails if: BatchScan takes a range that ends early for a torn batch.
    @Test
    @Timeout(300)
    void shouldFenceOrTolerateWhicheverReadOrAppendComesShort() {
        sweep(Effect.SHORT, ENDINGS_IN_TURN);
    }

    @Test
    @Tag("slow")
    @Timeout(600)
    void shouldComeBackFromEachFaultAfterBothAKillAndAPowerLoss() {
        sweep(Effect.FAIL, 1);
        sweep(Effect.SHORT, 1);
    }

    /** @param stride with 1, every ending follows each fault; otherwise the endings take turns */
    private static Set<String> sweep(Effect effect, int stride) {
        List<SweptLog.Ending> endings = List.of(SweptLog.Ending.values());
        List<String> wrong = new ArrayList<>();
        Set<String> tolerated = new TreeSet<>();
        AtomicReference<FaultSweep> current = new AtomicReference<>();
        assertTimeoutPreemptively(
                PATIENCE,
                () -> {
                    for (Scenario scenario : FaultScenarios.ALL) {
                        for (SweptLog.Ending ending : endings) {
                            FaultSweep sweep = new FaultSweep(scenario, effect, ending);
                            current.set(sweep);
                            wrong.addAll(sweep.run(1 + endings.indexOf(ending) % stride, stride));
                            tolerated.addAll(sweep.tolerated());
                            System.out.printf(
                                    "%s, %s, %s: %d operations%n", scenario.name(), effect, ending, sweep.runs());
                        }
                    }
                },
                () -> "hangs: " + current.get().now());
        assertThat(wrong.subList(0, Math.min(SHOWN, wrong.size())))
                .as("%d of what went wrong:%n%s", wrong.size(), String.join("\n", wrong))
                .isEmpty();
        return tolerated;
    }
}
