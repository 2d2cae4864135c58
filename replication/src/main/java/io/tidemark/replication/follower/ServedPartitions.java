package io.tidemark.replication.follower;

import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.internal.FollowerReaders;
import io.tidemark.replication.partition.FollowerStep;
import io.tidemark.replication.partition.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One fetcher's part in reads from followers: it grants and revokes its partitions' permits, wakes their consumers, and tells the leader
 * which have readers. Does nothing on a broker that serves no rack. Confined to the fetcher's loop.
 */
final class ServedPartitions {
    private final FollowerReaders.@Nullable LeaderContact contact;
    private final Map<TopicPartition, Partition> partitions;

    /** Woken after the next request is sent, which commits wait for. */
    private final List<Partition> advanced = new ArrayList<>();

    /** @param partitions the fetcher's own map */
    ServedPartitions(@Nullable FollowerReaders readers, Map<TopicPartition, Partition> partitions) {
        this.contact = readers == null ? null : readers.newContact();
        this.partitions = partitions;
    }

    /** The request with this broker's rack, and with the entries flagged that have readers. */
    ReplicaFetch.Request announce(ReplicaFetch.Request request) {
        if (contact == null) {
            return request;
        }
        List<FetchEntry> entries = new ArrayList<>(request.changed().size());
        for (FetchEntry entry : request.changed()) {
            Partition partition = partitions.get(entry.partition());
            boolean hasReaders = partition != null && partition.readPermit().hasReaders(contact);
            entries.add(hasReaders ? entry.withReaders() : entry);
        }
        return request.serving(contact.rack(), entries);
    }

    /** Runs a step that changes the log, and updates the permit by its outcome. */
    FollowerStep apply(FetcherStep step, Partition partition, Supplier<FollowerStep> change) {
        if (contact == null) {
            return change.get();
        }
        long highWatermark = partition.view().highWatermark();
        long startOffset = partition.log().startOffset();
        FollowerStep outcome = change.get();
        // A log that ends below the leader's high watermark is out of sync, even if the controller has not said so yet.
        if (step instanceof FetcherStep.Append append
                && outcome instanceof FollowerStep.Done done
                && done.end().offset() >= append.result().highWatermark()) {
            partition.readPermit().grant(contact, append.asked().currentLeaderEpoch());
            if (done.highWatermark() != highWatermark || done.logStartOffset() != startOffset) {
                advanced.add(partition);
            }
        } else {
            partition.readPermit().revoke(contact);
        }
        return outcome;
    }

    /** All steps of a response from the leader are applied. */
    void onResponse() {
        if (contact != null) {
            contact.onResponse();
        }
    }

    /** Wakes the consumers of the partitions that have advanced since the last call. */
    void wakeConsumers() {
        if (contact != null && !advanced.isEmpty()) {
            List<Partition> woken = List.copyOf(advanced);
            advanced.clear();
            woken.forEach(partition -> partition.readPermit().onAdvanced(contact));
        }
    }

    /** The partition is paused, or is about to be dropped. */
    void onInterrupted(TopicPartition name) {
        Partition partition = partitions.get(name);
        if (contact != null && partition != null) {
            partition.readPermit().revoke(contact);
        }
    }
}
