package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.StateWrite;
import io.tidemark.coordination.controller.StateStore.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Passes a term's writes to the store in the order of their decisions, and batches those of ISR proposals: a broker that returns causes
 * thousands at once. The limit of open requests bounds what waits here. Runs on the controller's loop.
 */
final class WriteQueue {

    /** Writes wait only while so many batches are in flight, so a lone proposal never does. */
    static final int MAX_BATCHES_IN_FLIGHT = 4;

    private final BiConsumer<List<StateWrite>, Consumer<Outcome>> store;
    private final List<Waiting> waiting = new ArrayList<>();
    private int batchesInFlight;

    private record Waiting(List<StateWrite> writes, Consumer<Outcome> outcome) {}

    /** @param store as {@link StateStore#commit} */
    WriteQueue(BiConsumer<List<StateWrite>, Consumer<Outcome>> store) {
        this.store = store;
    }

    /** Sends the writes at once, behind all that wait. */
    void commit(List<StateWrite> writes, Consumer<Outcome> outcome) {
        if (!writes.isEmpty()) {
            sendWaiting();
        }
        store.accept(writes, outcome);
    }

    /** As {@link #commit}, but the writes may wait for one response, and then share their outcome with others. */
    void commitBatched(List<StateWrite> writes, Consumer<Outcome> outcome) {
        waiting.add(new Waiting(writes, outcome));
        if (batchesInFlight < MAX_BATCHES_IN_FLIGHT) {
            sendWaiting();
        }
    }

    /** For the end of the term: what waits is never sent, and gets no outcome. */
    void clear() {
        waiting.clear();
    }

    private void sendWaiting() {
        if (waiting.isEmpty()) {
            return;
        }
        List<Waiting> batch = List.copyOf(waiting);
        waiting.clear();
        batchesInFlight++;
        store.accept(batch.stream().flatMap(each -> each.writes().stream()).toList(), outcome -> {
            batchesInFlight--;
            batch.forEach(each -> each.outcome().accept(outcome));
            sendWaiting();
        });
    }
}
