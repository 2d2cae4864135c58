package io.tidemark.coordination.controller;

import static io.tidemark.coordination.controller.WriteQueue.MAX_BATCHES_IN_FLIGHT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.controller.StateStore.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WriteQueueTest {

    private static final int BURST = 100;

    private final List<StateWrite> sent = new ArrayList<>();
    private final Deque<Consumer<Outcome>> inFlight = new ArrayDeque<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final WriteQueue queue = new WriteQueue((writes, outcome) -> {
        sent.addAll(writes);
        inFlight.add(outcome);
    });

    private static List<StateWrite> writes(int from, int to) {
        return IntStream.range(from, to)
                .<StateWrite>mapToObj(version -> new StateWrite.RemoveLink("link", version))
                .toList();
    }

    @BeforeEach
    void queueBurst() {
        writes(0, BURST).forEach(write -> queue.commitBatched(List.of(write), outcomes::add));
    }

    @Test
    void shouldSendWhatWaitedTogetherAndGiveEachItsBatchsOutcome() {
        assertThat(sent).isEqualTo(writes(0, MAX_BATCHES_IN_FLIGHT));

        for (int i = 0; i < MAX_BATCHES_IN_FLIGHT; i++) {
            inFlight.remove().accept(Outcome.COMMITTED);
            assertThat(sent).isEqualTo(writes(0, BURST));
        }
        assertThat(outcomes).hasSize(MAX_BATCHES_IN_FLIGHT).containsOnly(Outcome.COMMITTED);

        outcomes.clear();
        inFlight.remove().accept(Outcome.OVER);
        assertThat(outcomes).hasSize(BURST - MAX_BATCHES_IN_FLIGHT).containsOnly(Outcome.OVER);
        assertThat(inFlight).isEmpty();
    }

    @Test
    void shouldLetAnotherDecisionNeitherWaitNorOvertake() {
        queue.commit(writes(BURST, BURST + 1), outcomes::add);

        assertThat(sent).isEqualTo(writes(0, BURST + 1));
    }

    @Test
    void shouldSendNothingAfterTheTerm() {
        queue.clear();
        inFlight.remove().accept(Outcome.COMMITTED);

        assertThat(sent).hasSize(MAX_BATCHES_IN_FLIGHT);
    }
}
