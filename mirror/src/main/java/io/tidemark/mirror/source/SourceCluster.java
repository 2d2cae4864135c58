package io.tidemark.mirror.source;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One source, as a cluster: its brokers, and a shared connection to each. Every connection checks the cluster id first. Nothing is retried,
 * and every future fails with a {@link SourceException}. Confined to its loop, on which the futures complete.
 */
public final class SourceCluster {
    private static final int ANY = -1;

    private final Sources sources;
    private final String name;
    private final EventLoop loop;
    private final Duration timeout;
    private final SortedMap<Integer, CompletableFuture<SourceConnection>> shared = new TreeMap<>();
    private SortedMap<Integer, Endpoint> brokers = new TreeMap<>();
    private String clusterId;
    private int turn;
    private boolean isClosed;

    /**
     * @param clusterId empty to accept that of the first broker
     * @param timeout of each call
     */
    public SourceCluster(Sources sources, String name, String clusterId, EventLoop loop, Duration timeout) {
        this.sources = sources;
        this.name = name;
        this.clusterId = clusterId;
        this.loop = loop;
        this.timeout = timeout;
    }

    /** @param topics null for all that the link may describe */
    public CompletableFuture<SourceMetadata> metadata(@Nullable Collection<String> topics) {
        return shared(ANY).thenCompose(connection -> metadata(connection, topics));
    }

    /** What one broker of the last metadata knows. */
    public CompletableFuture<SourceMetadata> metadataAt(int brokerId, Collection<String> topics) {
        return shared(brokerId).thenCompose(connection -> metadata(connection, topics));
    }

    /** The shared connection to the broker that gives the metadata. */
    public CompletableFuture<SourceConnection> any() {
        return shared(ANY);
    }

    /** Calls the broker that gives the metadata. */
    public <Q, R> CompletableFuture<R> callAny(Api<Q, R> api, Q request) {
        return call(ANY, api, request);
    }

    /** Calls a broker of the last metadata, in the newest version that it has. Not for fetches. */
    public <Q, R> CompletableFuture<R> call(int brokerId, Api<Q, R> api, Q request) {
        return shared(brokerId).thenCompose(connection -> call(connection, api, request));
    }

    /** The same on a connection of this cluster. */
    public <Q, R> CompletableFuture<R> call(SourceConnection connection, Api<Q, R> api, Q request) {
        return call(connection, api, api.maxVersion(), request);
    }

    /** The same in at most that version. */
    public <Q, R> CompletableFuture<R> call(SourceConnection connection, Api<Q, R> api, int maxVersion, Q request) {
        int version = Math.min(maxVersion, connection.version(api));
        return version < 0
                ? failed(
                        Kind.UNSUPPORTED,
                        "the source has no usable version of " + api.name()
                                + "; it must be a broker of Kafka 2.4 or later, and not a controller")
                : connection.call(api, version, request, timeout);
    }

    /** The shared connection to a broker, for a request that depends on the version. The caller does not close it. */
    public CompletableFuture<SourceConnection> shared(int brokerId) {
        CompletableFuture<SourceConnection> known = shared.get(brokerId);
        if (known == null
                || known.isCompletedExceptionally()
                || (known.isDone() && !known.join().isOpen())) {
            known = brokerId == ANY ? connect(nextAddress()) : open(brokerId);
            shared.put(brokerId, known);
        }
        return known;
    }

    /** A connection that the caller has for itself, and closes. */
    public CompletableFuture<SourceConnection> open(int brokerId) {
        Endpoint address = brokers.get(brokerId);
        return address == null
                ? failed(Kind.UNREACHABLE, "the source's broker " + brokerId + " is down")
                : connect(Optional.of(address));
    }

    /** Takes the next metadata from another broker: one that is cut off from its cluster stays stale. */
    public void distrustMetadata() {
        close(shared.remove(ANY));
    }

    public void close() {
        isClosed = true;
        shared.values().forEach(SourceCluster::close);
        shared.clear();
    }

    private static void close(@Nullable CompletableFuture<SourceConnection> connection) {
        if (connection != null) {
            var _ = connection.thenAccept(SourceConnection::close);
        }
    }

    /** The bootstrap servers, and then each known broker. */
    private Optional<Endpoint> nextAddress() {
        return brokers.isEmpty() || turn++ % 2 == 0
                ? Optional.empty()
                : Optional.of(List.copyOf(brokers.values()).get(Math.floorMod(turn / 2, brokers.size())));
    }

    private CompletableFuture<SourceConnection> connect(Optional<Endpoint> address) {
        if (isClosed) {
            return failed(Kind.UNREACHABLE, "the link is closed");
        }
        return sources.connect(name, address, loop)
                .thenCompose(connection -> metadata(connection, List.of())
                        .thenApply(found -> connection)
                        .whenComplete((same, failure) -> {
                            if (failure != null || isClosed) {
                                connection.close();
                            }
                        }));
    }

    private CompletableFuture<SourceMetadata> metadata(
            SourceConnection connection, @Nullable Collection<String> topics) {
        List<MetadataMessages.Topic> asked = topics == null
                ? null
                : topics.stream()
                        .map(topic -> new MetadataMessages.Topic(Absent.TOPIC_ID, topic))
                        .toList();
        return call(connection, MetadataMessages.API, new MetadataMessages.Request(asked, false, false, false))
                .thenApply(response -> accept(SourceMetadata.of(response)))
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        connection.close();
                    }
                });
    }

    private SourceMetadata accept(SourceMetadata metadata) {
        if (!clusterId.isEmpty() && !clusterId.equals(metadata.clusterId())) {
            throw new SourceException(
                    Kind.OTHER_CLUSTER,
                    "the source has the cluster id " + metadata.clusterId() + ", not " + clusterId + "; check " + name
                            + ".properties");
        }
        clusterId = metadata.clusterId();
        brokers = metadata.brokers();
        return metadata;
    }

    private static <T> CompletableFuture<T> failed(Kind kind, String message) {
        return CompletableFuture.failedFuture(new SourceException(kind, message));
    }
}
