package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.TierCheck.Damage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Whether a tier that ends at offset 100 covers what the replicas have evicted. */
final class EvictionsTest {
    private static final TopicId ID = new TopicId(1, 1);
    private static final StoredPartition STORED = new StoredPartition(
            ID,
            0,
            StoredPartition.State.STORED,
            1,
            0,
            StoredPartition.Source.UNKNOWN,
            new StoredPartition.Records(0, 100, 9, 1));

    private static BrokerReplicas broker(int id, long logStart, long localStart) {
        var replica = new BrokerReplicas.Replica(
                new TopicPartition("t", 0),
                "/d",
                BrokerReplicas.Role.FOLLOWER,
                1,
                1,
                200,
                200,
                false,
                List.of(),
                Optional.of(new BrokerReplicas.Tier(logStart, localStart, 1, -1)));
        return new BrokerReplicas(id, List.of(), List.of(replica));
    }

    private static List<String> gap(StoredPartition stored, BrokerReplicas... brokers) {
        return new Evictions(List.of(brokers))
                .gap("t", stored).stream().map(Damage::problem).toList();
    }

    @Test
    void shouldAcceptDifferentLocalStartsUpToTheTierEnd() {
        assertThat(gap(STORED, broker(1, 0, 0), broker(2, 0, 100))).isEmpty();
    }

    @Test
    void shouldNameTheReplicaThatHasEvictedMore() {
        assertThat(gap(STORED, broker(1, 0, 40), broker(2, 0, 101)))
                .containsExactly("broker 2 has evicted offsets 100 to 100, which the tier lacks");
        assertThat(gap(StoredPartition.empty(ID, 0), broker(1, 0, 40)))
                .containsExactly("broker 1 has evicted offsets 0 to 39, which the tier lacks");
    }

    @Test
    void shouldNotTakeATrimThatNoManifestHasYetForAGap() {
        assertThat(gap(STORED, broker(1, 150, 150), broker(2, 0, 150))).isEmpty();
    }
}
