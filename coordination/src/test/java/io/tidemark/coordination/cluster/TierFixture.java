package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TierState;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Requests about topic "t" of a {@link ClusterFixture}; settings are given as "key=value". */
final class TierFixture {
    static final String ENABLE = "remote.storage.enable=true";
    static final String[] DISABLE = {"remote.storage.enable=false", "remote.log.delete.on.disable=true"};
    static final long NOW_MS = Instant.parse("2026-01-02T00:00:00Z").toEpochMilli();
    static final int FLOOR = 86_400;

    private TierFixture() {}

    static SortedMap<String, String> settings(String... texts) {
        SortedMap<String, String> settings = new TreeMap<>();
        for (String text : texts) {
            settings.put(text.substring(0, text.indexOf('=')), text.substring(text.indexOf('=') + 1));
        }
        return settings;
    }

    /** Three partitions on all brokers; broker 1 leads the first. */
    static Decision create(ClusterFixture cluster, String... settings) {
        TopicSpec spec = new TopicSpec("t", 3, cluster.state().registrations().size(), settings(settings));
        return cluster.on(new ClusterEvent.TopicCreationRequested(TOKEN, spec, TOPIC_ID, 0));
    }

    static Decision alter(ClusterFixture cluster, String... settings) {
        return cluster.on(new ClusterEvent.TopicConfigsRequested(
                TOKEN, "t", settings(settings), new TreeSet<>(), Effect.APPLIED));
    }

    static Decision delete(ClusterFixture cluster) {
        return cluster.on(new ClusterEvent.TopicDeletionRequested(TOKEN, "t"));
    }

    static void confirmDeletion(ClusterFixture cluster) {
        cluster.state()
                .registrations()
                .values()
                .forEach(each -> cluster.on(new ClusterEvent.DeletionApplied(each.id(), each.brokerEpoch(), TOPIC_ID)));
    }

    static void finishPurge(ClusterFixture cluster) {
        cluster.on(new ClusterEvent.TierPurged(
                TOKEN, Objects.requireNonNull(cluster.state().purges().get(TOPIC_ID))));
    }

    /** Only so many writes of all decisions reached ZooKeeper, and the next controller has begun. */
    static void failOver(ClusterFixture cluster, int writes) {
        cluster.failOverAfter(writes);
        cluster.brokersChanged();
    }

    static Topic topic(ClusterFixture cluster) {
        return Objects.requireNonNull(cluster.state().topics().get("t"));
    }

    static List<PartitionState> partitions(ClusterFixture cluster) {
        return topic(cluster).partitions().values().stream()
                .map(VersionedState::state)
                .toList();
    }

    static List<TierState> tiers(ClusterFixture cluster) {
        return partitions(cluster).stream().map(PartitionState::tier).toList();
    }

    static void assertRefused(Decision decision, ErrorCode error, String... words) {
        assertThat(decision.writes()).isEmpty();
        assertThat(ClusterFixture.answer(decision)).isInstanceOfSatisfying(Answer.Refused.class, refused -> {
            assertThat(refused.error()).isEqualTo(error);
            assertThat(refused.message()).contains(words);
        });
    }
}
