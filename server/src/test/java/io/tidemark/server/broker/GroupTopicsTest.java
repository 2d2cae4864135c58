package io.tidemark.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.groups.Topics;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ClusterUpdate.DeletedTopic;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.MetadataCache;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class GroupTopicsTest {
    private static final TopicId FIRST = new TopicId(1, 1);
    private static final TopicId SECOND = new TopicId(2, 2);

    private final Predicate<TopicId> isGone = FIRST::equals;
    private final MetadataCache metadata = new MetadataCache();
    private final GroupTopics topics = new GroupTopics(isGone);

    @Test
    void shouldReuseTheResultWhenOnlyALeaderChanges() {
        Topics before = push(true, List.of(topic(FIRST, 0, 1)), List.of());
        assertThat(push(false, List.of(topic(FIRST, 0, 2)), List.of())).isSameAs(before);
    }

    @Test
    void shouldFollowTheStorageFormat() {
        assertThat(push(true, List.of(topic(FIRST, 0, 1)), List.of()).format()).isEqualTo(StorageFormat.FIRST);

        metadata.apply(new ClusterUpdate(false, new TreeMap<>(), 1, List.of(), List.of(), BrokerPolicy.NONE, 3), 1);

        assertThat(topics.after(metadata.view()).format()).isEqualTo(3);
    }

    @Test
    void shouldFollowCreationGrowthNamesakesAndDeletion() {
        assertThat(push(false, List.of(topic(FIRST, 0, 1)), List.of())).isEqualTo(only(FIRST, 1));
        assertThat(push(false, List.of(topic(FIRST, 1, 1)), List.of())).isEqualTo(only(FIRST, 2));
        assertThat(push(false, List.of(topic(SECOND, 0, 1)), List.of())).isEqualTo(only(SECOND, 1));
        assertThat(push(false, List.of(), List.of(new DeletedTopic("t", SECOND)))
                        .byName())
                .isEmpty();
        push(false, List.of(topic(FIRST, 0, 1)), List.of());
        assertThat(push(true, List.of(), List.of()).byName()).isEmpty();
    }

    @Test
    void shouldTellGroupsOfResetsAndOfAFailoverOnceItIsWhole() {
        Topics copying = push(false, List.of(mirror(0, Mode.COPYING), mirror(1, Mode.RESETTING)), List.of());
        assertThat(copying.byName().get("t").mirror())
                .isEqualTo(new Topics.Mirror("old", false, new TreeMap<>(Map.of(1, 7L))));

        assertThat(push(false, List.of(mirror(0, Mode.FAILED_OVER)), List.of())).isSameAs(copying);
        Topics switched = push(false, List.of(mirror(1, Mode.FAILED_OVER)), List.of());

        assertThat(switched.byName().get("t").mirror()).isNull();
        assertThat(switched.links().version()).isNotEqualTo(copying.links().version());
    }

    private static TopicState mirror(int index, Mode mode) {
        TopicState topic = topic(FIRST, index, 1);
        return topic.with(topic.partitions()
                .get(index)
                .withMirror(new MirrorState(mode, "old", new UUID(0, 0), 0, 7, -1, 0, -1, "")));
    }

    // Fails if: the view or the groups' summary of it is copied for each push
    @Test
    void shouldTakeASmallPushAtTheSameCostWhateverTheClusterHolds() {
        long small = bytesOfSmallPushes(50);

        assertThat(bytesOfSmallPushes(5_000)).isLessThan(3 * small);
    }

    /** What a creation, an election and a deletion allocate, beside so many topics and one with so many partitions. */
    private long bytesOfSmallPushes(int size) {
        List<TopicState> all = new ArrayList<>();
        for (int number = 0; number < size; number++) {
            all.add(topic(FIRST, number, 1));
            all.add(new TopicState("other-" + number, new TopicId(3, number), new TreeMap<>(), new TreeMap<>()));
        }
        assertThat(push(true, all, List.of()).byName()).hasSize(size + 1);
        TopicState created = new TopicState("new", SECOND, new TreeMap<>(), new TreeMap<>());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int run = 0; run < 3; run++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            push(false, List.of(created), List.of());
            push(false, List.of(topic(FIRST, 7, 2)), List.of());
            push(false, List.of(), List.of(new DeletedTopic("new", SECOND)));
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    private Topics push(boolean full, List<TopicState> pushed, List<DeletedTopic> deleted) {
        metadata.apply(new ClusterUpdate(full, new TreeMap<>(), 1, pushed, deleted), 1);
        return topics.after(metadata.view());
    }

    private Topics only(TopicId id, int partitions) {
        return new Topics(new TreeMap<>(Map.of("t", new Topics.Topic(id, partitions))), isGone)
                .withFormat(StorageFormat.FIRST);
    }

    private static TopicState topic(TopicId id, int index, int leader) {
        PartitionState state = new PartitionState(
                id,
                new TopicPartition("t", index),
                leader,
                0,
                0,
                List.of(1, 2),
                List.of(),
                List.of(),
                1,
                1,
                Movement.NONE);
        return new TopicState("t", id, new TreeMap<>(), new TreeMap<>(Map.of(index, state)));
    }
}
