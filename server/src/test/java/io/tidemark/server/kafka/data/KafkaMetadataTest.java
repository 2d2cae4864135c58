package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeClusterMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages.Broker;
import io.tidemark.kafka.wire.messages.MetadataMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.MetadataMessages.Request;
import io.tidemark.kafka.wire.messages.MetadataMessages.Response;
import io.tidemark.kafka.wire.messages.MetadataMessages.Topic;
import io.tidemark.kafka.wire.messages.MetadataMessages.TopicResult;
import io.tidemark.model.Access;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerStatus.State;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.mirror.MirrorLink;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KafkaMetadataTest {
    private DataRig rig = new DataRig(true);

    @Test
    void shouldTreatABrokerWithoutAKafkaListenerAsOffline() {
        Response response = send(13, new Request(null, true, false, false));

        assertThat(response.brokers())
                .containsExactly(new Broker(1, "kafka1", 9092, null), new Broker(2, "kafka2", 9092, "rack2"));
        assertThat(response.controllerId()).isEqualTo(2);
        assertThat(response.topics())
                .containsExactly(new TopicResult(
                        KafkaError.NONE,
                        "t",
                        DataRig.ID.toUuid(),
                        false,
                        List.of(partition(0, 1), partition(1, 2), partition(2, -1), partition(3, -1)),
                        Absent.AUTHORIZED_OPERATIONS));

        rig.controller = 3;
        assertThat(send(13, named(false)).controllerId()).isEqualTo(1);
        assertThat(describeCluster(1).controllerId()).isEqualTo(1);
    }

    @Test
    void shouldLeaveOutAnotherBrokerWhileItIsUnresponsiveAndLeadsNothing() {
        rig.format = StorageFormat.QUEUES;
        rig.unresponsive = Set.of(1, 2);
        assertThat(send(13, named(false)).brokers())
                .as("it leads a topic that was not asked for")
                .hasSize(2);

        rig.leaders = Set.of();
        Response response = send(13, named(false, "t"));
        assertThat(response.brokers()).extracting(Broker::nodeId).containsExactly(1);
        assertThat(response.controllerId()).isEqualTo(1);
        assertThat(response.topics().get(0).partitions().get(0).offlineReplicas())
                .contains(2);
        assertThat(describeCluster(1).brokers()).hasSize(1);

        rig.unresponsive = Set.of();
        assertThat(send(13, named(false)).brokers()).hasSize(2);
    }

    @Test
    void shouldListAnUnresponsiveBrokerInAClusterThatCannotHaveQueues() {
        rig.format = StorageFormat.QUEUES - 1;
        rig.unresponsive = Set.of(2);
        rig.leaders = Set.of();

        assertThat(send(13, named(false)).brokers()).hasSize(2);
    }

    @Test
    void shouldNameOnlyReachableReplicasInVersion0() {
        assertThat(send(0, named(false, "t")).topics().get(0).partitions().get(0))
                .isEqualTo(new PartitionResult(
                        KafkaError.REPLICA_NOT_AVAILABLE,
                        0,
                        1,
                        DataRig.EPOCH,
                        List.of(1, 2),
                        List.of(1, 2),
                        List.of(3, 4)));
    }

    @Test
    void shouldLeaveOutATopicWithoutANameIfTheRequestHasNoNullName() {
        Request byId = new Request(
                List.of(new Topic(DataRig.ID.toUuid(), ""), new Topic(new UUID(1, 2), "")), true, true, true);
        assertThat(send(12, byId).topics()).extracting(TopicResult::name).containsExactly("t");

        rig.restrictTo();

        assertThat(send(12, byId).topics()).isEmpty();
    }

    @Test
    void shouldHideFromACallerWithoutRightsAllButTheBrokers() {
        Request byId = new Request(
                List.of(new Topic(DataRig.ID.toUuid(), null), new Topic(new UUID(1, 2), null)), true, true, true);
        assertThat(send(12, byId).topics()).extracting(TopicResult::name).containsExactly("t", null);
        rig.restrictTo();

        assertThat(send(12, byId).topics())
                .containsExactly(
                        new TopicResult(
                                KafkaError.TOPIC_AUTHORIZATION_FAILED,
                                null,
                                DataRig.ID.toUuid(),
                                false,
                                List.of(),
                                Absent.AUTHORIZED_OPERATIONS),
                        new TopicResult(
                                KafkaError.UNKNOWN_TOPIC_ID,
                                null,
                                new UUID(1, 2),
                                false,
                                List.of(),
                                Absent.AUTHORIZED_OPERATIONS));
        assertThat(errors(true, "t", "absent")).containsExactly(29, 29);
        Response all = send(10, new Request(null, true, true, true));
        assertThat(all.topics()).isEmpty();
        assertThat(all.brokers()).hasSize(2);
        assertThat(all.clusterAuthorizedOperations()).isZero();
        assertThat(rig.creations).isEmpty();
    }

    @Test
    void shouldReportAuthorizedOperations() {
        Request request = new Request(null, false, true, true);
        assertThat(send(10, request).topics().get(0).topicAuthorizedOperations())
                .isEqualTo(0b1101_1111_1000);
        assertThat(describeCluster(1).clusterAuthorizedOperations()).isEqualTo(0b1_1111_1010_0000);

        rig.restrictTo(Access.toTopic(Access.Operation.READ, "t"), Access.toCluster(Access.Operation.DESCRIBE));
        assertThat(send(10, request).topics().get(0).topicAuthorizedOperations())
                .isEqualTo(0b0101_0000_1000);
        assertThat(send(10, request).clusterAuthorizedOperations()).isEqualTo(0b1_0101_0000_0000);
    }

    @Test
    void shouldDescribeOnlyBrokerEndpoints() {
        assertThat(describeCluster(1).brokers())
                .extracting(DescribeClusterMessages.Broker::host)
                .containsExactly("kafka1", "kafka2");
        assertThat(describeCluster(2).errorCode()).isEqualTo(KafkaError.MISMATCHED_ENDPOINT_TYPE);
        assertThat(describeCluster(3).errorCode()).isEqualTo(KafkaError.UNSUPPORTED_ENDPOINT_TYPE);
    }

    @Test
    void shouldCreateNothingWithoutBothFlagsTheRightAndAnOrdinaryName() {
        assertThat(errors(false, "new")).containsExactly(3);
        assertThat(errors(true, "", "a b", "..", "__consumer_offsets")).containsExactly(17, 17, 17, 3);
        rig.restrictTo(Access.toTopic(Access.Operation.WRITE, "new"));
        assertThat(errors(true, "new")).containsExactly(29);
        assertThat(rig.creations).isEmpty();

        rig = new DataRig(false);
        assertThat(errors(true, "new")).containsExactly(3);
        assertThat(rig.creations).isEmpty();
    }

    @Test
    void shouldCreateNoTopicInPlaceOfOneThatAwaitsAdoption() {
        assertThat(errors(true, "awaits-adoption")).containsExactly(5);
        assertThat(rig.creations).isEmpty();
    }

    @Test
    void shouldLeaveANameToALinkUntilAllItsTopicsAreSwitched() {
        rig.links.put("old", new MirrorLink("old", "source", MirrorLink.Scope.of("t|orders.*"), 0, false));
        assertThat(errors(true, "orders")).containsExactly(5);
        rig.mirror = MirrorState.copying("old", Absent.TOPIC_ID, 0);
        assertThat(errors(true, "orders")).containsExactly(5);
        assertThat(rig.creations).isEmpty();

        errors(true, "other");
        assertThat(rig.creations).hasSize(1);

        rig.mirror = new MirrorState(MirrorState.Mode.PROMOTED, "old", Absent.TOPIC_ID, 0, -1, 3, 0, -1, "");
        errors(true, "orders");
        assertThat(rig.creations).hasSize(2);
    }

    @Test
    void shouldMakeOneAttemptAtATimeAndReportItsFailure() {
        assertThat(errors(true, "new", "new")).containsExactly(5);
        assertThat(errors(true, "new")).containsExactly(5);
        assertThat(rig.creations).hasSize(1);

        rig.creations.remove(0).accept(ErrorCode.INVALID_REPLICATION_FACTOR);
        assertThat(errors(true, "new")).containsExactly(38);
        assertThat(rig.creations).isEmpty();

        rig.scheduler.advance(AutoCreation.RETRY_PAUSE);
        assertThat(errors(true, "new")).containsExactly(5);
        assertThat(rig.creations).hasSize(1);
    }

    @Test
    void shouldBoundTheAttempts() {
        String[] names = IntStream.rangeClosed(0, AutoCreation.MAX_ATTEMPTS)
                .mapToObj(i -> "new" + i)
                .toArray(String[]::new);
        assertThat(errors(true, names)).containsOnly(5);
        assertThat(rig.creations).hasSize(AutoCreation.MAX_ATTEMPTS);

        rig.creations.get(0).accept(ErrorCode.NONE);
        errors(true, names[AutoCreation.MAX_ATTEMPTS]);
        assertThat(rig.creations).hasSize(AutoCreation.MAX_ATTEMPTS + 1);
    }

    @Test
    void shouldListBrokersThatClientsCannotReachAsFencedUnlessTheyAreRemoved() {
        List<State> states = List.of(State.LIVE, State.STOPPING, State.LIVE, State.DOWN, State.REMOVED);
        for (int id = 1; id <= states.size(); id++) {
            rig.knownBrokers.add(new BrokerStatus(
                    id,
                    states.get(id - 1),
                    false,
                    new Endpoint("grpc", 1),
                    id == 4 ? "rack4" : "",
                    1,
                    1,
                    0,
                    0,
                    0,
                    List.of()));
        }
        var request = new DescribeClusterMessages.Request(false, 1, true);

        assertThat(rig.send(DescribeClusterMessages.API, 2, request).response().brokers())
                .containsExactly(
                        new DescribeClusterMessages.Broker(1, "kafka1", 9092, null, false),
                        new DescribeClusterMessages.Broker(2, "kafka2", 9092, "rack2", false),
                        new DescribeClusterMessages.Broker(3, "", -1, null, true),
                        new DescribeClusterMessages.Broker(4, "", -1, "rack4", true));
        assertThat(describeCluster(1).brokers()).hasSize(2);

        rig.restrictTo();
        assertThat(rig.send(DescribeClusterMessages.API, 2, request).response().errorCode())
                .isEqualTo(KafkaError.CLUSTER_AUTHORIZATION_FAILED);
    }

    private List<Integer> errors(boolean mayCreate, String... names) {
        return send(13, named(mayCreate, names)).topics().stream()
                .map(topic -> topic.errorCode().code())
                .toList();
    }

    private Response send(int version, Request request) {
        return rig.send(MetadataMessages.API, version, request).response();
    }

    private DescribeClusterMessages.Response describeCluster(int endpointType) {
        return rig.send(DescribeClusterMessages.API, 1, new DescribeClusterMessages.Request(true, endpointType, false))
                .response();
    }

    private static Request named(boolean mayCreate, String... names) {
        return new Request(
                Stream.of(names).map(name -> new Topic(Absent.TOPIC_ID, name)).toList(), mayCreate, false, false);
    }

    private static PartitionResult partition(int index, int leader) {
        return new PartitionResult(
                leader < 0 ? KafkaError.LEADER_NOT_AVAILABLE : KafkaError.NONE,
                index,
                leader,
                DataRig.EPOCH,
                List.of(1, 2, 3, 4),
                List.of(1, 2, 3),
                List.of(3, 4));
    }
}
