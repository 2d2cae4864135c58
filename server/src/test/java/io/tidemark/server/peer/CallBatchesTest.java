package io.tidemark.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CallBatchesTest {

    private final List<List<Integer>> calls = new ArrayList<>();
    private final Deque<Runnable> inFlight = new ArrayDeque<>();
    private final CallBatches<Integer> batches = new CallBatches<>((items, onEnded) -> {
        calls.add(items);
        inFlight.add(onEnded);
    });

    @Test
    void shouldSendTheFirstItemsOfEachBurstAtOnceAndTheRestTogether() {
        for (int burst = 0; burst < 3; burst++) {
            calls.clear();

            List.of(1, 2, 3, 4, 5).forEach(batches::add);
            assertThat(calls).isEqualTo(List.of(List.of(1), List.of(2)));

            while (!inFlight.isEmpty()) {
                inFlight.remove().run();
            }
            assertThat(calls).isEqualTo(List.of(List.of(1), List.of(2), List.of(3, 4, 5)));
        }
    }
}
