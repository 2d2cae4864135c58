package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.tier.BrokerTier;
import io.tidemark.model.tier.KeyPage;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.StoredTopic;
import io.tidemark.model.tier.TierCheck;
import io.tidemark.model.tier.TopicRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Inspects tiered storage, and restores from it, through the brokers, so it needs no credentials for the store. Obtained from {@link Admin#tiers}. Thread-safe.
 * Futures fail with a {@link TidemarkException}, whose error is KAFKA_STORAGE_ERROR if the store has failed.
 */
public final class TierAdmin {
    private final AdminCalls calls;

    TierAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Tests the store and writes this cluster's marker; a dry run only reads. Returns whether the marker is new.
     *
     * @param force replaces a marker of this cluster's id that names other ZooKeeper hosts
     */
    public CompletableFuture<Boolean> init(boolean force, Wire.Effect effect) {
        return calls.ask(TierAdminMapper.init(force, effect));
    }

    /**
     * Returns how one broker finds the store, and the tiered partitions that it leads. Not retried.
     *
     * @param topic empty for all
     */
    public CompletableFuture<BrokerTier> describe(Endpoint broker, String topic) {
        return calls.askAt(broker, TierAdminMapper.describe(topic));
    }

    /**
     * Lists the topics in the bucket, of any cluster, by name. The admin's timeout applies to each of its requests.
     *
     * @param topic empty for all; several topics may have had one name
     */
    public CompletableFuture<List<StoredTopic>> list(String topic) {
        return list(topic, "", "", new ArrayList<>())
                .thenApply(topics -> topics.stream()
                        .filter(each -> topic.isEmpty() || each.name().equals(topic))
                        .toList());
    }

    /** Returns what the bucket holds of one topic; empty if nothing. */
    public CompletableFuture<Optional<StoredTopic>> find(TopicId id) {
        return list("", id.toString(), "", new ArrayList<>())
                .thenApply(topics -> topics.stream().findFirst());
    }

    private CompletableFuture<List<StoredTopic>> list(
            String topic, String topicId, String after, List<StoredPartition> found) {
        return calls.read(TierAdminMapper.list(topic, topicId, after)).thenCompose(page -> {
            found.addAll(page.items());
            return page.next().isEmpty()
                    ? CompletableFuture.completedFuture(StoredTopic.of(found))
                    : list(topic, topicId, page.next(), found);
        });
    }

    /** Verifies a partition's objects for about a second. Continue at {@link TierCheck#nextOffset}. */
    public CompletableFuture<TierCheck> verify(TierCheck.Range range) {
        return calls.ask(TierAdminMapper.verify(range));
    }

    /**
     * Returns the keys of some objects that nothing needs, including those that a sweep is about to delete.
     *
     * @param after empty to begin, then {@link KeyPage#next}
     */
    public CompletableFuture<KeyPage<String>> orphans(TopicId topicId, int partition, String after) {
        return calls.read(TierAdminMapper.orphans(topicId, partition, after));
    }

    /**
     * Creates a topic from what {@link #find} returned, or attaches it to its tier again. That fences the source cluster for good, so ask
     * {@link #isMarkerFresh} first. Completes once the change is durable; the partitions serve when they have opened their tiers.
     */
    public CompletableFuture<TopicRestore.Result> restore(TopicRestore restore, Wire.Effect effect) {
        StoredTopic topic = restore.topic();
        if (topic.state() == StoredPartition.State.PURGED || topic.name().isEmpty()) {
            String why = topic.state() == StoredPartition.State.PURGED
                    ? " was purged, because it was deleted or its tiering was disabled"
                    : " has no readable manifest";
            return CompletableFuture.failedFuture(
                    new TidemarkException(ErrorCode.INVALID_REQUEST, "the topic with id " + topic.id() + why));
        }
        return calls.ask(TierAdminMapper.restore(restore, effect));
    }

    /** Returns whether a cluster has rewritten its marker so recently that it may still run. */
    public CompletableFuture<Boolean> isMarkerFresh(String clusterId) {
        return calls.read(TierAdminMapper.isMarkerFresh(clusterId));
    }
}
