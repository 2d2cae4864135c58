package io.tidemark.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.zookeeper.StoredIdentity;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.txn.TxnResponse.Failed;
import io.tidemark.txn.TxnResponse.Located;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The transaction topic in whole brokers, in a cluster that begins with format 1. */
final class TransactionTopicSimTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final TopicPartition FIRST = new TopicPartition(TopicNames.TRANSACTIONS, 0);

    private final SimCluster cluster =
            new SimCluster(new SimWorld(1, Trace.lastLines(40)), 3, SimSettings.of(TruncationMode.LEADER_EPOCH));

    @BeforeEach
    void start() {
        String identity = new StoredIdentity("released", StorageFormat.FIRST).encode("");
        cluster.zooKeeper().tree().create(0, "/cluster", "", CreateMode.PERSISTENT);
        cluster.zooKeeper().tree().create(0, ZkPaths.CLUSTER_ID, identity, CreateMode.PERSISTENT);
        cluster.brokerIds().forEach(cluster::start);
        cluster.run(Duration.ofSeconds(2));
        cluster.createTopic(2);
    }

    @Test
    void shouldCreateTheTopicOnlyAfterTheFormatIsRaised() {
        assertThat(find()).asString().contains("FORMAT_TOO_OLD", "tidemark cluster upgrade-format");
        cluster.run(Duration.ofSeconds(1));
        assertThat(topic()).isNull();

        raiseFormat();
        assertThat(topic()).isNull();
        cluster.await("a coordinator", () -> find() instanceof Located, PATIENCE);

        assertThat(topic().partitions().values())
                .allMatch(state -> state.replicas().size() == 3);
        assertThat(topic().configs())
                .containsEntry("cleanup.policy", "compact")
                .containsEntry("min.insync.replicas", "2");
    }

    // Fails if: a coordinator writes its barrier into a topic that a user created with the release
    @Test
    void shouldLeaveAUsersTopicAlone() {
        createTopic("cleanup.policy=compact");

        assertThat(((Failed) find()).error()).isEqualTo(ErrorCode.FORMAT_TOO_OLD);
        assertThat(describe()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void shouldNameTheCauseIfAUsersTopicIsNotCompacted() {
        createTopic();
        raiseFormat();

        assertThat(find())
                .isEqualTo(new Failed(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE, "__transaction_state must have cleanup.policy=compact"));
    }

    // Fails if: transactions stay open when the cluster's format is lost
    @Test
    void shouldServeTheBrokersTopicWhateverTheFormat() {
        createTopic(
                "cleanup.policy=compact",
                "segment.bytes=1024",
                "max.message.bytes=1048576",
                "min.insync.replicas=2",
                "unclean.leader.election.enable=false");

        assertThat(find()).isInstanceOf(Located.class);
        assertThat(describe()).isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    }

    private void createTopic(String... settings) {
        SortedMap<String, String> configs = new TreeMap<>();
        for (String each : settings) {
            String[] pair = each.split("=", 2);
            configs.put(pair[0], pair[1]);
        }
        cluster.createTopic(new TopicSpec(TopicNames.TRANSACTIONS, 1, 3, configs));
        cluster.run(Duration.ofSeconds(1));
    }

    private void raiseFormat() {
        cluster.ask(token -> new ClusterEvent.FormatUpgradeRequested(
                token, StorageFormat.TRANSACTIONS, ClusterEvent.Effect.APPLIED));
        cluster.run(Duration.ofSeconds(1));
    }

    private TopicState topic() {
        return cluster.machine(1).running().metadata().view().topics().get(TopicNames.TRANSACTIONS);
    }

    private TxnResponse find() {
        List<TxnResponse> responses = new ArrayList<>();
        coordinator(1).find("id", responses::add);
        return responses.get(0);
    }

    /** Asks the leader of the topic about an unknown id. */
    private ErrorCode describe() {
        List<TxnResponse> responses = new ArrayList<>();
        coordinator(cluster.leader(FIRST).orElseThrow()).submit(new TxnRequest.Describe("id"), responses::add);
        cluster.await("a response", () -> !responses.isEmpty(), PATIENCE);
        return ((Failed) responses.get(0)).error();
    }

    private TxnCoordinator coordinator(int broker) {
        return cluster.machine(broker).running().broker().transactions().coordinator();
    }
}
