package io.tidemark.tiering.format;

import io.tidemark.core.config.internal.LocalStore;
import io.tidemark.tiering.store.Bucket;
import io.tidemark.wire.store.v1.MarkerObject;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * The object that says that a bucket is a cluster's.
 *
 * @param hosts ZooKeeper's, which tell the cluster from a clone with the same id
 * @param writtenMs by the writer's wall clock
 */
public record Marker(String clusterId, List<String> hosts, long writtenMs) {
    public static final String PREFIX = Bucket.MARKERS;

    /** An empty object that lets the next cluster without a marker write its own, and is deleted by it. */
    public static final String INVITATION = LocalStore.INVITATION;

    public static final Duration REWRITE_INTERVAL = Duration.ofMinutes(1);

    /** A younger marker is that of a cluster that may still run. */
    public static final Duration FRESH = REWRITE_INTERVAL.multipliedBy(3);

    public static final int MAX_BYTES = 64 << 10;

    public Marker {
        hosts = List.copyOf(hosts);
    }

    public static String key(String clusterId) {
        return PREFIX + clusterId;
    }

    public ByteBuffer encode() {
        return Envelope.wrap(MarkerObject.newBuilder()
                .setClusterId(clusterId)
                .addAllHosts(hosts)
                .setWrittenMs(writtenMs)
                .build());
    }

    /** Throws DAMAGED unless the bytes are a marker of that cluster. */
    public static Marker decode(String clusterId, ByteBuffer bytes) {
        MarkerObject object = Envelope.unwrap(key(clusterId), bytes, MarkerObject.parser());
        if (!object.getClusterId().equals(clusterId)) {
            throw Envelope.damaged(key(clusterId), "it names another cluster");
        }
        return new Marker(clusterId, object.getHostsList(), object.getWrittenMs());
    }
}
