package io.tidemark.tiering.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.TopicId;
import io.tidemark.model.tier.KeyPage;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.StoredPartition.State;
import io.tidemark.model.tier.StoredTopic;
import io.tidemark.tiering.testkit.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Finding topics in a bucket, and what a restore needs of them. */
final class BucketListingTest {
    private static final TopicId A = new TopicId(1, 1);
    private static final TopicId B = new TopicId(0xcL << 60, 2);

    private final ManualClock clock = new ManualClock();
    private final MemoryStore store = new MemoryStore();
    private Duration latency = Duration.ZERO;
    private int calls;
    private int pages;

    private List<StoredTopic> list(String topic, Optional<TopicId> id) {
        ObservedStore counted = new ObservedStore(store, key -> {
            calls++;
            clock.advance(latency);
        });
        calls = 0;
        pages = 0;
        List<StoredPartition> found = new ArrayList<>();
        String after = "";
        do {
            KeyPage<StoredPartition> page =
                    new BucketListing(counted, new TimeBudget(clock, Duration.ofMinutes(1))).page(topic, id, after);
            found.addAll(page.items());
            after = page.next();
        } while (!after.isEmpty() && ++pages < 1_000);
        return StoredTopic.of(found);
    }

    private StoredTopic only() {
        return list("", Optional.of(A)).get(0);
    }

    @Test
    void shouldListEachPartitionOnceHoweverThePagesFall() {
        int count = BucketListing.PAGE_PARTITIONS + 30;
        IntStream.range(0, count).forEach(number -> new StoredTier(store, A, number, "a"));
        new StoredTier(store, B, 0, "b").upload(150).commit();
        for (String foreign :
                List.of("0.txt", A + "/1/README", A + "/x", "clusters/c1", "logs/\u00e4", "logs/\uffff")) {
            store.objects().put(foreign, new byte[1]);
        }

        for (Duration each : List.of(Duration.ZERO, Duration.ofSeconds(2))) {
            latency = each;
            List<StoredTopic> topics = list("", Optional.empty());

            assertThat(pages).isPositive();
            assertThat(topics).map(StoredTopic::name).containsExactly("a", "b");
            assertThat(topics.get(0).partitions())
                    .map(StoredPartition::partition)
                    .isEqualTo(IntStream.range(0, count).boxed().toList());
        }
    }

    @Test
    void shouldNotWalkALongHistoryOrAForeignDirectory() {
        new StoredTier(store, A, 0, "a").upload(2_500).commit();
        IntStream.range(0, 2_500).forEach(number -> store.objects().put("backups/" + number, new byte[0]));

        assertThat(list("", Optional.empty())).hasSize(1);
        assertThat(calls).isLessThanOrEqualTo(5);
    }

    @Test
    void shouldSkipTheRestOfATopicWithAnotherName() {
        IntStream.range(0, 100).forEach(number -> new StoredTier(store, A, number, "a"));
        new StoredTier(store, B, 0, "b");

        assertThat(list("b", Optional.empty())).map(StoredTopic::id).containsExactly(B);
        assertThat(calls).isLessThan(25);
    }

    @Test
    void shouldTakeTheHighestNumbersAlsoFromClaimsWithoutAManifest() {
        StoredTier first = new StoredTier(store, A, 0, "a").upload(3).retain(10).claim(1, 9);
        new StoredTier(store, A, 2, "a").claim(5, 0);

        StoredTopic topic = only();

        assertThat(topic.state()).isEqualTo(State.STORED);
        assertThat(topic.generation()).isEqualTo(5);
        assertThat(topic.leaderEpoch()).isEqualTo(9);
        assertThat(topic.partitionCount()).isEqualTo(3);
        assertThat(topic.source().configs()).isEqualTo(Map.of("retention.ms", "5"));
        assertThat(topic.partitions().get(0).records())
                .isEqualTo(new StoredPartition.Records(
                        10, 30, 2 * first.extents.get(0).sizeBytes(), 1_030));
    }

    @Test
    void shouldCallATopicPurgedOnlyInItsNewestGeneration() {
        new StoredTier(store, A, 0, "a").upload(1).commit().close();
        StoredTier second = new StoredTier(store, A, 1, "a");
        assertThat(only().state()).isEqualTo(State.PURGED);
        assertThat(only().leaderEpoch()).isEqualTo(StoredTier.EPOCH);

        second.close().claim(2, 4).commit();

        assertThat(only().state()).isEqualTo(State.STORED);
    }

    @Test
    void shouldListATopicWithADamagedHead() {
        new StoredTier(store, A, 0, "a").upload(1).commit();
        store.objects().put(new StoredTier(store, A, 1, "a").headKey(), new byte[20]);

        assertThat(only().partitions()).map(StoredPartition::state).containsExactly(State.STORED, State.DAMAGED);
        assertThat(list("a", Optional.empty())).map(StoredTopic::state).containsExactly(State.DAMAGED);
    }
}
