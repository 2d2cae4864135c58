package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.mirror.cutover.LocalQuery;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LocalEnds;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks this cluster's leaders where their logs end. */
record Leaders(MirrorSession session) {
    static SortedMap<TopicPartition, Integer> withoutEpochs(Collection<TopicPartition> partitions) {
        SortedMap<TopicPartition, Integer> epochs = new TreeMap<>();
        partitions.forEach(partition -> epochs.put(partition, LocalQuery.LAST_EPOCH));
        return epochs;
    }

    static Optional<Endpoint> of(Metadata metadata, TopicPartition partition) {
        return Optional.ofNullable(metadata.partition(partition))
                .map(state -> metadata.brokers().get(state.leader()))
                .map(Metadata.Broker::client);
    }

    /** The result has every partition; a leader that fails is its problem. */
    SortedMap<TopicPartition, LocalEnds> ends(SortedMap<TopicPartition, Integer> epochs) {
        boolean isOneTopic = !epochs.isEmpty()
                && epochs.firstKey().topic().equals(epochs.lastKey().topic());
        Admin admin = session.admin();
        Metadata metadata = session.answer(
                isOneTopic ? admin.describeTopic(epochs.firstKey().topic()) : admin.describeCluster());
        SortedMap<TopicPartition, LocalEnds> found = new TreeMap<>();
        Map<Endpoint, SortedMap<TopicPartition, Integer>> byLeader = new LinkedHashMap<>();
        LocalEnds offline = LocalEnds.unknown("it has no leader here");
        epochs.forEach((partition, epoch) -> {
            found.put(partition, offline);
            of(metadata, partition)
                    .ifPresent(leader -> byLeader.computeIfAbsent(leader, first -> new TreeMap<>())
                            .put(partition, epoch));
        });
        Map<Endpoint, CompletableFuture<SortedMap<TopicPartition, LocalEnds>>> asked = new HashMap<>();
        byLeader.forEach(
                (leader, led) -> asked.put(leader, admin.mirrors().cutover().localEnds(leader, led)));
        byLeader.forEach((leader, led) -> {
            try {
                found.putAll(session.answer(Objects.requireNonNull(asked.get(leader))));
            } catch (CommandFailure e) {
                LocalEnds silent = LocalEnds.unknown("its leader here does not respond: " + Waiting.reason(e));
                led.keySet().forEach(partition -> found.put(partition, silent));
            }
        });
        return found;
    }

    /** Repeats it, for the request timeout, until every leader has responded. */
    SortedMap<TopicPartition, LocalEnds> knownEnds(SortedMap<TopicPartition, Integer> epochs) {
        SortedMap<TopicPartition, LocalEnds> found = new TreeMap<>();
        Waiting.require(session, () -> {
            found.putAll(ends(epochs));
            return Waiting.reasons(found, local -> local.ends().problem());
        });
        return found;
    }
}
