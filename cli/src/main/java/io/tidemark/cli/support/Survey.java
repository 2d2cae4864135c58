package io.tidemark.cli.support;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.Endpoint;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** The responses of the live brokers, and why the others gave none; both by broker id. */
public record Survey<T>(SortedMap<Integer, T> responses, SortedMap<Integer, String> silent) {
    /**
     * Asks all live brokers at once. A denial fails the command.
     *
     * @param what cannot be done then
     */
    public static <T> Survey<T> of(
            ClusterOptions cluster, String what, Metadata metadata, Function<Endpoint, CompletableFuture<T>> question) {
        SortedMap<Integer, CompletableFuture<T>> asked = new TreeMap<>();
        metadata.brokers().forEach((id, broker) -> asked.put(id, question.apply(broker.client())));
        Survey<T> survey = new Survey<>(new TreeMap<>(), new TreeMap<>());
        asked.forEach((id, response) -> {
            try {
                survey.responses().put(id, response.join());
            } catch (CompletionException e) {
                if (e.getCause() instanceof TidemarkException cause
                        && cause.error().isDenial()) {
                    throw cluster.explain(what, cause);
                }
                survey.silent()
                        .put(
                                id,
                                String.valueOf(Objects.requireNonNullElse(e.getCause(), e)
                                        .getMessage()));
            }
        });
        return survey;
    }
}
