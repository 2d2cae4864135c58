package io.tidemark.cli.topic;

import io.tidemark.cli.Output;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import java.util.Collection;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Asks brokers what they hold. */
final class Holdings {
    private Holdings() {}

    /** Asks all at once; one that is not live or gives no answer is left out, with a warning. */
    static SortedMap<Integer, BrokerReplicas> of(
            Admin admin, Metadata metadata, Collection<Integer> brokers, Output out) {
        SortedMap<Integer, CompletableFuture<BrokerReplicas>> asked = new TreeMap<>();
        for (int id : brokers) {
            Metadata.Broker broker = metadata.brokers().get(id);
            if (broker == null) {
                out.note("broker " + id + " is not live");
            } else {
                asked.put(id, admin.describeReplicas(broker.client()));
            }
        }
        SortedMap<Integer, BrokerReplicas> held = new TreeMap<>();
        asked.forEach((id, answer) -> {
            try {
                held.put(id, answer.join());
            } catch (CompletionException e) {
                out.note("broker " + id + " does not tell what it holds: "
                        + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        });
        return held;
    }
}
