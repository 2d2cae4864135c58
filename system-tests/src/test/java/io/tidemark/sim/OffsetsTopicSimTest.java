package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.Located;
import io.tidemark.groups.Response.PartitionResults;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** The coordinator in whole brokers: its topic, and its log over real replicas. */
final class OffsetsTopicSimTest {
    private static final String GROUP = "g";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final SimCluster cluster =
            new SimCluster(new SimWorld(1, Trace.lastLines(40)), 3, SimSettings.of(TruncationMode.LEADER_EPOCH));

    @Test
    void shouldCreateTheTopicOnlyWithAllItsReplicas() {
        start(1, 2);
        cluster.await(
                "a refusal",
                () -> find(1) instanceof Failed failed
                        && failed.message().contains("offsets.topic.replication.factor=3")
                        && failed.message().contains("2 live brokers"),
                PATIENCE);

        start(3);
        coordinator(1);

        TopicState topic =
                cluster.machine(1).running().metadata().view().topics().get(GroupCoordinator.OFFSETS_TOPIC);
        assertThat(topic.partitions().values())
                .hasSize(SimCluster.OFFSETS_PARTITIONS)
                .allMatch(state -> state.replicas().size() == 3);
        assertThat(topic.configs())
                .containsEntry("cleanup.policy", "compact")
                .containsEntry("min.insync.replicas", "2");
    }

    @Test
    void shouldRefuseATopicThatIsNotCompacted() {
        start(1, 2, 3);
        createTopics("compact,delete");

        assertThat(find(1))
                .isEqualTo(new Failed(
                        GroupError.COORDINATOR_NOT_AVAILABLE, "__consumer_offsets must have cleanup.policy=compact"));
        cluster.brokerIds()
                .forEach(broker ->
                        assertThat(((Failed) commit(broker, 1)).error()).isEqualTo(GroupError.NOT_COORDINATOR));
    }

    @Test
    void shouldKeepACommitThroughTheDeathOfItsCoordinator() {
        start(1, 2, 3);
        createTopics("compact");
        int first = coordinator(1);
        int other = first % 3 + 1;
        assertThat(commit(first, 41)).isInstanceOf(PartitionResults.class);

        cluster.crash(first);
        cluster.await(
                "another coordinator", () -> find(other) instanceof Located next && next.brokerId() != first, PATIENCE);
        cluster.run(Duration.ofMillis(200));

        Response fetched = call(coordinator(other), token -> new FetchOffsets(token, GROUP, Identity.NONE, -1, null));
        assertThat(((Fetched) fetched).offsets().get(SimCluster.PARTITION).offset())
                .isEqualTo(41);
    }

    /** KAFKA-20634, and the fetch from a coordinator that does not know yet that it was deposed. */
    @Test
    void shouldNeitherCommitNorFetchAtADeposedCoordinator() {
        start(1, 2, 3);
        createTopics("compact");
        int deposed = coordinator(1);
        int other = deposed % 3 + 1;
        cluster.brokerIds().stream().filter(id -> id != deposed).forEach(id -> cluster.cut(deposed, id));
        cluster.cutFromZooKeeper(deposed);

        assertThat(commit(deposed, 1)).isInstanceOf(Failed.class);
        cluster.await(
                "another coordinator",
                () -> find(other) instanceof Located next && next.brokerId() != deposed,
                PATIENCE);
        cluster.run(Duration.ofSeconds(1));
        assertThat(commit(coordinator(other), 2)).isInstanceOf(PartitionResults.class);
        assertThat(call(deposed, token -> new FetchOffsets(token, GROUP, Identity.NONE, -1, null)))
                .isInstanceOf(Failed.class);
    }

    private void start(int... brokers) {
        Arrays.stream(brokers).forEach(cluster::start);
        cluster.run(Duration.ofSeconds(2));
    }

    private void createTopics(String policy) {
        cluster.createTopic(2);
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("cleanup.policy", policy);
        cluster.createTopic(new TopicSpec(GroupCoordinator.OFFSETS_TOPIC, 1, 3, configs));
        cluster.run(Duration.ofSeconds(1));
    }

    private int coordinator(int asked) {
        cluster.await("a coordinator", () -> find(asked) instanceof Located, PATIENCE);
        return ((Located) find(asked)).brokerId();
    }

    private Response find(int broker) {
        List<Response> responses = new ArrayList<>();
        cluster.machine(broker).running().broker().groups().find(GROUP, responses::add);
        return responses.get(0);
    }

    private Response commit(int broker, long offset) {
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
        offsets.put(SimCluster.PARTITION, new Commit(offset, -1, "", null));
        return call(broker, token -> new CommitOffsets(token, GROUP, Identity.NONE, -1, offsets));
    }

    private Response call(int broker, LongFunction<GroupRequest> request) {
        GroupCoordinator groups = cluster.machine(broker).running().broker().groups();
        List<Response> responses = new ArrayList<>();
        groups.submit(request.apply(groups.newToken()), responses::add);
        cluster.await("a response", () -> !responses.isEmpty(), PATIENCE);
        return responses.get(0);
    }
}
