package io.tidemark.client.consumer;

import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.FetchLane;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@link Fetcher}'s fetches in flight, at most one to each broker, with their timeouts. Runs on the client's loop.
 *
 * <p>While a fetch is overdue, metadata is refreshed. The fetch loses each partition that has another leader by then, or whose preferred
 * replica is silent or out of sync, and is cancelled when it has none left.
 */
final class OpenFetches {
    private final ClusterClient cluster;
    private final PreferredReplicas followers;
    private final Duration maxWait;
    private final Duration request;
    private final Listener listener;
    private final SortedMap<Integer, Lane> lanes = new TreeMap<>();
    private final SortedMap<Integer, Open> open = new TreeMap<>();
    /** Until when each broker holds back this reader's next fetch. That time does not count towards a timeout. */
    private final SortedMap<Integer, Long> throttledUntilNs = new TreeMap<>();

    /** Hears how each fetch ends, unless it was cancelled. */
    @FunctionalInterface
    interface Listener {
        /** @param positions the partitions whose results are still wanted */
        void onReply(
                int broker,
                SortedMap<TopicPartition, FetchBuffer.Position> positions,
                Reply<List<Wire.FetchResult>> reply);
    }

    private record Lane(BrokerConnection connection, FetchLane fetches) {}

    /** A fetch in flight. */
    private static final class Open {
        private final BrokerConnection connection;
        /** The partitions whose results are still wanted. */
        private final SortedMap<TopicPartition, FetchBuffer.Position> positions;

        private final int maxBytes;
        private Cancellable timeout = () -> {};
        private Cancellable watch = () -> {};
        private boolean isOverdue;

        Open(BrokerConnection connection, SortedMap<TopicPartition, FetchBuffer.Position> positions, int maxBytes) {
            this.connection = connection;
            this.positions = positions;
            this.maxBytes = maxBytes;
        }

        void stopTimers() {
            timeout.cancel();
            watch.cancel();
        }
    }

    /**
     * @param maxWait how long a broker may wait for data
     * @param request how long a response may take beyond that
     */
    OpenFetches(
            ClusterClient cluster, PreferredReplicas followers, Duration maxWait, Duration request, Listener listener) {
        this.cluster = cluster;
        this.followers = followers;
        this.maxWait = maxWait;
        this.request = request;
        this.listener = listener;
    }

    boolean isOpenAt(int broker) {
        return open.containsKey(broker);
    }

    /** The most that these fetches may still return. */
    long maxBytes() {
        return open.values().stream().mapToLong(each -> each.maxBytes).sum();
    }

    /** @param positions of the call's partitions; the map belongs to this object from now on */
    void send(
            int broker,
            BrokerConnection connection,
            SortedMap<TopicPartition, FetchBuffer.Position> positions,
            Wire.FetchCall call) {
        Open sent = new Open(connection, positions, call.maxBytes());
        long nowNs = cluster.clock().monotonicNs();
        Duration throttle = Duration.ofNanos(Math.max(0, throttledUntilNs.getOrDefault(broker, nowNs) - nowNs));
        sent.timeout = cluster.loop().schedule(maxWait.plus(request).plus(throttle), () -> onTimeout(broker, sent));
        sent.watch = cluster.whileOverdue(connection, throttle.plusMillis(call.maxWaitMs()), () -> {
            sent.isOverdue = true;
            cluster.refreshWithout(connection);
        });
        open.put(broker, sent);
        lane(broker, connection).fetch(call, reply -> cluster.loop().execute(() -> onReply(broker, sent, reply)));
    }

    /** Cancels all fetches. Idempotent. */
    void close() {
        open.values().forEach(Open::stopTimers);
        open.clear();
        List<Lane> all = new ArrayList<>(lanes.values());
        lanes.clear();
        all.forEach(lane -> lane.fetches().close());
    }

    /** Call after each refresh of the metadata. */
    void rerouteOverdue() {
        for (int broker : List.copyOf(open.keySet())) {
            Open fetch = open.get(broker);
            if (fetch != null && fetch.isOverdue) {
                reroute(broker, fetch);
            }
        }
    }

    /** Takes from an overdue fetch the partitions that are to be read elsewhere. */
    private void reroute(int broker, Open fetch) {
        boolean isSilent = cluster.isSilent(fetch.connection);
        for (TopicPartition partition : List.copyOf(fetch.positions.keySet())) {
            Metadata.Partition target = cluster.metadata().partition(partition);
            if (target == null || target.isOffline()) {
                continue;
            }
            if ((isSilent || !target.isr().contains(broker)) && followers.isPreferred(partition, broker)) {
                followers.onFailed(
                        partition, ErrorCode.REQUEST_TIMED_OUT, cluster.clock().monotonicNs());
            }
            int source = followers.source(partition, target, cluster.metadata());
            if (source != broker) {
                fetch.positions.remove(partition);
                endLongPollWithout(partition, source);
            }
        }
        if (fetch.positions.isEmpty()) {
            abandon(broker, fetch);
        }
    }

    /** The partition would wait for the long poll of that broker's others. On a thin link, a response is too dear to drop. */
    private void endLongPollWithout(TopicPartition partition, int broker) {
        Open fetch = open.get(broker);
        if (fetch != null
                && !fetch.isOverdue
                && !fetch.positions.containsKey(partition)
                && fetch.connection.idleNs() > request.toNanos()) {
            abandon(broker, fetch);
        }
    }

    private void abandon(int broker, Open fetch) {
        open.remove(broker);
        fetch.stopTimers();
        Lane lane = lanes.remove(broker);
        if (lane != null) {
            lane.fetches().close();
        }
    }

    /** A response that is still arriving is waited for: the one to a new fetch would be as large, and queue behind it. */
    private void onTimeout(int broker, Open fetch) {
        Lane lane = lanes.get(broker);
        if (!fetch.equals(open.get(broker)) || lane == null) {
            return;
        }
        Duration left = request.minusNanos(lane.fetches().idleNs());
        if (left.compareTo(Duration.ZERO) > 0) {
            fetch.timeout = cluster.loop().schedule(left, () -> onTimeout(broker, fetch));
        } else {
            onReply(broker, fetch, Reply.failed(ErrorCode.REQUEST_TIMED_OUT, "no response"));
        }
    }

    /**
     * Returns the broker's lane, and replaces it if the connection has changed, as when the broker moved to another
     * address.
     */
    private FetchLane lane(int broker, BrokerConnection connection) {
        Lane known = lanes.get(broker);
        if (known != null && known.connection().equals(connection)) {
            return known.fetches();
        }
        if (known != null) {
            known.fetches().close();
        }
        FetchLane opened = connection.openFetches();
        lanes.put(broker, new Lane(connection, opened));
        return opened;
    }

    private void onReply(int broker, Open fetch, Reply<List<Wire.FetchResult>> reply) {
        List<Wire.FetchResult> results = reply.orNull();
        if (results != null && !results.isEmpty() && results.getFirst().throttleMs() > 0) {
            Duration throttle = Duration.ofMillis(results.getFirst().throttleMs());
            throttledUntilNs.put(broker, cluster.clock().monotonicNs() + throttle.toNanos());
        }
        if (open.remove(broker, fetch)) {
            fetch.stopTimers();
            listener.onReply(broker, fetch.positions, reply);
        }
    }
}
