package io.tidemark.sim.check;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes that end a move from brokers 1 and 2 to brokers 3 and 4, with a min ISR of 2. */
final class CopiesKeptTest {
    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }

    private static PartitionState state(String replicas, String inSync, int leaderEpoch, Movement movement) {
        List<Member> isr = ids(inSync).stream()
                .filter(ids(replicas)::contains)
                .map(id -> new Member(id, 1))
                .toList();
        return new PartitionState(
                new TopicId(1, 1),
                new TopicPartition("t", 0),
                isr.get(0).brokerId(),
                leaderEpoch,
                0,
                ids(replicas),
                isr,
                List.of(),
                2,
                1,
                movement);
    }

    // I21. Fails if: CopiesKept does not look at writes that take replicas away
    @ParameterizedTest
    @CsvSource({
        "123, 34, 1, false, before the target is in sync",
        "3, 34, 1, false, before the target is in sync",
        "13, 34, 1, true, before the target is in sync",
        "1, 14, 1, true, before the target is in sync",
        "13, 12, 1, false, a cancel drops copies",
        "1234, 12, 0, false, within a leader epoch",
        "12, 12345, 0, false, a new replica is counted on"
    })
    void shouldFindWritesThatEndangerCopies(
            String inSync, String replicas, int leaderEpoch, boolean ofAutopilot, String found) {
        SortedMap<Integer, RecordedLife> lives = new TreeMap<>();
        ids("1234").forEach(id -> lives.put(id, new RecordedLife(1, 1)));
        PartitionState before = state("1234", inSync, 0, new Movement(ids("34"), ids("12"), 0, List.of()));
        StateStep step = new StateStep(before, state(replicas, inSync, leaderEpoch, Movement.NONE), 1, lives, 0);

        assertThatThrownBy(() -> new CopiesKept().check(step, ofAutopilot))
                .isInstanceOf(Violation.class)
                .hasMessageContaining(found);
    }
}
