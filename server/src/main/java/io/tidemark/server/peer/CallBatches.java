package io.tidemark.server.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Gathers the items that arrive while two calls are in flight into the next call. An item waits for one response or timeout at most; the
 * caller bounds their number. Thread-safe; no call leaves while the lock is held.
 */
final class CallBatches<T> {

    static final int MAX_IN_FLIGHT = 2;

    private final BiConsumer<List<T>, Runnable> call;
    private final List<T> waiting = new ArrayList<>();
    private int inFlight;

    /** @param call sends the items, and runs the task once when that call has ended */
    CallBatches(BiConsumer<List<T>, Runnable> call) {
        this.call = call;
    }

    void add(T item) {
        if (enter(item)) {
            call.accept(List.of(item), this::onEnded);
        }
    }

    private synchronized boolean enter(T item) {
        if (inFlight == MAX_IN_FLIGHT) {
            waiting.add(item);
            return false;
        }
        inFlight++;
        return true;
    }

    private void onEnded() {
        List<T> next = leave();
        if (!next.isEmpty()) {
            call.accept(next, this::onEnded);
        }
    }

    /** The items that take the place of a call that has ended. */
    private synchronized List<T> leave() {
        List<T> next = List.copyOf(waiting);
        waiting.clear();
        if (next.isEmpty()) {
            inFlight--;
        }
        return next;
    }
}
