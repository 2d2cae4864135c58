package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.model.Principal;
import io.tidemark.server.api.SharePort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The partitions that a member fetches from this broker, and its open requests. Guarded by the queue's lock. */
final class ShareSession {
    private static final int BYTES = 512;
    private static final int PARTITION_BYTES = 96;

    private final Principal principal;
    private final NavigableSet<PartitionId> partitions = new TreeSet<>();
    private final Set<ShareExchange> open = new LinkedHashSet<>();
    private SharePort.Member member;
    private @Nullable PartitionId lastServed;
    private int nextEpoch = SharePort.OPEN;
    private long usedMs;

    ShareSession(SharePort.Member member, Principal principal) {
        this.member = member;
        this.principal = principal;
    }

    /** With the connection of its last fetch. */
    SharePort.Member member() {
        return member;
    }

    void moveTo(SharePort.Member sender) {
        member = sender;
    }

    Principal principal() {
        return principal;
    }

    int nextEpoch() {
        return nextEpoch;
    }

    long sizeBytes() {
        return BYTES
                + 2L * (member.group().length() + member.id().length())
                + (long) partitions.size() * PARTITION_BYTES;
    }

    /** The partitions that the fetch would add. */
    List<PartitionId> missing(SharePort.Fetch fetch) {
        return fetch.added().stream()
                .filter(id -> !partitions.contains(id) && !fetch.forgotten().contains(id))
                .toList();
    }

    long growthBytes(List<PartitionId> added, SortedSet<PartitionId> forgotten) {
        return (added.size()
                        - forgotten.stream()
                                .filter(id -> partitions.contains(id))
                                .count())
                * PARTITION_BYTES;
    }

    /** Also ends the fetch before, which has the old partitions. */
    void change(List<PartitionId> added, SortedSet<PartitionId> forgotten) {
        partitions.addAll(added);
        partitions.removeAll(forgotten);
        open.forEach(ShareExchange::endFetch);
    }

    /** Begins behind the partition that came first in the last response, so that a busy one starves no other. */
    List<PartitionId> partitionsInTurn() {
        if (lastServed == null) {
            return List.copyOf(partitions);
        }
        List<PartitionId> inTurn = new ArrayList<>(partitions.tailSet(lastServed, false));
        inTurn.addAll(partitions.headSet(lastServed, true));
        return Collections.unmodifiableList(inTurn);
    }

    void onServed(PartitionId partition) {
        lastServed = partition;
    }

    void onRequest(ShareExchange exchange) {
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        open.add(exchange);
    }

    void onResponded(ShareExchange exchange, long nowMs) {
        open.remove(exchange);
        usedMs = nowMs;
    }

    boolean isIdleSince(long timeMs) {
        return open.isEmpty() && usedMs <= timeMs;
    }

    void abandonRequests() {
        open.forEach(ShareExchange::abandon);
    }
}
