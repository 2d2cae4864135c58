package io.tidemark.cli.console.sample;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Collects the responses of several brokers to one request. */
public final class Responses {
    private Responses() {}

    /** Leaves out a broker that fails or is late, which the cluster's health shows anyway. Fails if none responds. */
    public static <T> SortedMap<Integer, T> ofThoseWhoRespond(
            Map<Integer, CompletableFuture<T>> asked, Duration timeout) {
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        SortedMap<Integer, T> responses = new TreeMap<>();
        asked.forEach((id, response) -> {
            if (response.isDone() && !response.isCompletedExceptionally()) {
                responses.put(id, response.join());
            }
        });
        if (responses.isEmpty()) {
            asked.values().stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            throw new CommandFailure(ExitCode.TIMED_OUT, "no broker responded within " + timeout.toSeconds() + " s");
        }
        return responses;
    }
}
