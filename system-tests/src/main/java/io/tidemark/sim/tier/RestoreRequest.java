package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.TierRestore;
import io.tidemark.sim.SimBucket;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.Writer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What {@code tidemark tier restore} asks for, given what the bucket has of one topic's partitions. */
final class RestoreRequest {
    private RestoreRequest() {}

    /** For a cluster that lacks the topic. */
    static TierRestore creating(List<TieredLog> logs, SimBucket bucket, int replicationFactor) {
        return of(logs, bucket, replicationFactor, new TreeMap<>(), false);
    }

    /** With {@code --reattach}, and with the retention that the topic had. */
    static TierRestore reattaching(List<TieredLog> logs, SimBucket bucket) {
        SortedMap<String, String> retention = new TreeMap<>(source(logs).configs());
        retention.keySet().removeIf(key -> !key.startsWith("retention."));
        return of(logs, bucket, 0, retention, true);
    }

    private static TierRestore of(
            List<TieredLog> logs,
            SimBucket bucket,
            int replicationFactor,
            SortedMap<String, String> overrides,
            boolean force) {
        List<Writer> writers = logs.stream()
                .map(log -> log.stored().keys())
                .flatMap(keys -> keys.metaNames(bucket.keys(keys.metaPrefix())).stream())
                .map(MetaName::writer)
                .toList();
        TierRestore.Highest highest = new TierRestore.Highest(
                writers.stream().mapToInt(Writer::generation).max().orElseThrow(),
                writers.stream().mapToInt(Writer::leaderEpoch).max().orElseThrow(),
                -1);
        return new TierRestore(
                source(logs).topic(),
                logs.getFirst().stored().keys().topicId(),
                logs.size(),
                replicationFactor,
                source(logs).configs(),
                overrides,
                highest,
                force);
    }

    private static Manifest.Source source(List<TieredLog> logs) {
        return logs.stream()
                .flatMap(log -> Stream.ofNullable(log.stored().head()))
                .findFirst()
                .orElseThrow()
                .source();
    }
}
