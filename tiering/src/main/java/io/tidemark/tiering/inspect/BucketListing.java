package io.tidemark.tiering.inspect;

import io.tidemark.model.TopicId;
import io.tidemark.model.tier.KeyPage;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds the partitions in a bucket. It jumps from one's keys to the next one's, so its cost does not grow with their histories. */
public final class BucketListing {
    /** A page ends with the round that reaches this. */
    static final int PAGE_PARTITIONS = 200;

    private static final int KEYS_PER_LIST = 100;
    private static final int HEADS_PER_ROUND = 8;

    /** After a prefix, sorts above all keys with that prefix that a broker writes. */
    private static final String LAST = "~";

    private final ObjectStore store;
    private final TimeBudget budget;

    public BucketListing(ObjectStore store, TimeBudget budget) {
        this.store = store;
        this.budget = budget;
    }

    /** One partition, which need not have objects. */
    public StoredPartition describe(TierKeys keys) {
        return budget.await(Head.read(store, keys)).describe();
    }

    /**
     * The next partitions, in the order of their keys.
     *
     * @param topic empty for all; else partitions whose manifest names another topic are left out
     * @param topicId empty for all
     * @param after empty to begin
     */
    public KeyPage<StoredPartition> page(String topic, Optional<TopicId> topicId, String after) {
        List<StoredPartition> found = new ArrayList<>();
        String next = after;
        do {
            KeyPage<CompletableFuture<StoredPartition>> round = round(topicId, next);
            next = round.next();
            for (CompletableFuture<StoredPartition> head : round.items()) {
                StoredPartition partition = budget.await(head);
                String name = partition.source().topic();
                if (topic.isEmpty() || name.isEmpty() || name.equals(topic)) {
                    found.add(partition);
                } else if (!next.isEmpty()) {
                    next = later(next, partition.topicId() + "/" + LAST);
                }
            }
        } while (!next.isEmpty() && found.size() < PAGE_PARTITIONS && !budget.isSpent());
        return new KeyPage<>(found, next);
    }

    /** Begins to read the heads of a few partitions. */
    private KeyPage<CompletableFuture<StoredPartition>> round(Optional<TopicId> topicId, String after) {
        String prefix = topicId.map(id -> id + "/").orElse("");
        List<CompletableFuture<StoredPartition>> heads = new ArrayList<>();
        String next = after;
        do {
            List<String> keys = budget.await(store.list(prefix, next, KEYS_PER_LIST));
            for (String key : keys) {
                if (key.compareTo(next) <= 0) {
                    continue;
                }
                if (heads.size() == HEADS_PER_ROUND) {
                    return new KeyPage<>(heads, next);
                }
                Optional<TierKeys> partition = TierKeys.holding(key);
                partition.ifPresent(found -> heads.add(Head.read(store, found).thenApply(Head::describe)));
                next = later(key, partition.map(TierKeys::afterAll).orElseGet(() -> pastForeign(key)));
            }
            if (keys.size() < KEYS_PER_LIST) {
                return new KeyPage<>(heads, "");
            }
            // The store orders by bytes, which differs from the order of strings for some foreign names.
            next = later(next, keys.get(KEYS_PER_LIST - 1));
        } while (!budget.isSpent());
        return new KeyPage<>(heads, next);
    }

    /** The end of a directory that is no topic's; a foreign object among a topic's is passed alone. */
    private static String pastForeign(String key) {
        String directory = key.substring(0, key.indexOf('/') + 1);
        return directory.isEmpty() || directory.matches("[0-9a-f]{32}/") ? key : directory + LAST;
    }

    private static String later(String one, String other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
