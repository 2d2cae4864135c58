package io.tidemark.tiering.write;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Lets a fixed number of owners work at a time, in the order of asking. An owner asks for one turn at a time. */
final class Turns {
    private final Executor loop;
    private final Deque<Integer> free = new ArrayDeque<>();
    private final Map<Object, Consumer<Integer>> hurried = new LinkedHashMap<>();
    private final Map<Object, Consumer<Integer>> waiting = new LinkedHashMap<>();

    Turns(Executor loop, int count) {
        this.loop = loop;
        IntStream.range(0, count).forEach(free::add);
    }

    /** @param work given a slot below the count, which it holds until its future completes, on the loop */
    <T> CompletableFuture<T> run(Object owner, IntFunction<CompletableFuture<T>> work) {
        CompletableFuture<Integer> granted = new CompletableFuture<>();
        waiting.put(owner, granted::complete);
        CompletableFuture<T> done = granted.thenCompose(slot -> CompletableFuture.completedFuture(slot)
                .thenCompose(work::apply)
                .whenComplete((result, failure) -> release(slot)));
        grant();
        return done;
    }

    /** Moves the owner ahead of those who have not been hurried, if it waits. */
    void hurry(Object owner) {
        Consumer<Integer> start = waiting.remove(owner);
        if (start != null) {
            hurried.put(owner, start);
        }
    }

    private void release(int slot) {
        free.push(slot);
        // Work that ends at once would otherwise nest once for each waiting owner.
        loop.execute(this::grant);
    }

    private void grant() {
        Iterator<Consumer<Integer>> next =
                (hurried.isEmpty() ? waiting : hurried).values().iterator();
        if (!free.isEmpty() && next.hasNext()) {
            Consumer<Integer> start = next.next();
            next.remove();
            start.accept(free.pop());
        }
    }
}
