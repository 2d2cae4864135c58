package io.tidemark.cli.console.sample;

import io.tidemark.client.TidemarkException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Reads many groups or transactions, a few at a time. One that is slow or fails holds up no other. */
public final class CoordinatorReads {
    /** A little longer than a coordinator waits for the leaders when it measures lag, so that it can tell which of them is silent. */
    public static final Duration TIMEOUT = Duration.ofSeconds(6);

    /** A leader queues 64 measurements of lag, which its own sampling and other operators need too. */
    public static final int MAX_IN_FLIGHT = 8;

    private record Read<K, V>(K key, CompletableFuture<V> response) {}

    private CoordinatorReads() {}

    /**
     * Blocks until all reads that it began have ended. The callbacks run on this thread.
     *
     * @param mayBegin asked before each read
     */
    public static <K, V> void each(
            Iterable<K> keys,
            BooleanSupplier mayBegin,
            Function<K, CompletableFuture<V>> request,
            BiConsumer<K, V> onValue,
            BiConsumer<K, TidemarkException> onFailure) {
        Iterator<K> left = keys.iterator();
        List<Read<K, V>> open = new ArrayList<>();
        while (true) {
            while (open.size() < MAX_IN_FLIGHT && left.hasNext() && mayBegin.getAsBoolean()) {
                K key = left.next();
                open.add(new Read<>(key, request.apply(key)));
            }
            if (open.isEmpty()) {
                return;
            }
            Read<K, V> ended = takeEnded(open);
            try {
                onValue.accept(ended.key, ended.response.join());
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof TidemarkException failure)) {
                    throw e;
                }
                onFailure.accept(ended.key, failure);
            }
        }
    }

    private static <K, V> Read<K, V> takeEnded(List<Read<K, V>> open) {
        CompletableFuture.anyOf(open.stream().map(Read::response).toArray(CompletableFuture<?>[]::new))
                .handle((value, failure) -> true)
                .join();
        int index = 0;
        while (!open.get(index).response.isDone()) {
            index++;
        }
        return open.remove(index);
    }
}
