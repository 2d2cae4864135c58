package io.tidemark.cli.support;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.Endpoint;
import java.util.Collection;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Asks brokers what they hold. */
public final class ReplicaLookup {
    private ReplicaLookup() {}

    /** Asks all at once; one that is not live or gives no answer is left out, with a warning. */
    public static SortedMap<Integer, BrokerReplicas> of(
            Admin admin, Metadata metadata, Collection<Integer> brokers, Output out) {
        return ask(admin::describeReplicas, metadata, brokers, out);
    }

    /** The same for any question that goes to each broker's own address. */
    public static <T> SortedMap<Integer, T> ask(
            Function<Endpoint, CompletableFuture<T>> question,
            Metadata metadata,
            Collection<Integer> brokers,
            Output out) {
        SortedMap<Integer, CompletableFuture<T>> asked = new TreeMap<>();
        for (int id : brokers) {
            Metadata.Broker broker = metadata.brokers().get(id);
            if (broker == null) {
                out.note("broker " + id + " is not live");
            } else {
                asked.put(id, question.apply(broker.client()));
            }
        }
        SortedMap<Integer, T> held = new TreeMap<>();
        asked.forEach((id, answer) -> {
            try {
                held.put(id, answer.join());
            } catch (CompletionException e) {
                out.note("broker " + id + " did not report its replicas: "
                        + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        });
        return held;
    }
}
