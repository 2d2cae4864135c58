package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.CreatePartitionsMessages;
import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.wire.v1.AddPartitionsRequest;
import io.tidemark.wire.v1.AddPartitionsResponse;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.DeleteTopicResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** DeleteTopics, CreatePartitions and DeleteRecords. */
final class TopicChangesTest {
    private final AdminRig rig = new AdminRig();

    @BeforeEach
    void addTopic() {
        rig.topic("t", 2, Map.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeleteOnlyTheKnownTopicAndWaitUntilItIsGone(boolean byId) {
        rig.decider = request -> DeleteTopicResponse.getDefaultInstance();
        var topic = new DeleteTopicsMessages.Topic(byId ? null : "t", byId ? AdminRig.ID.toUuid() : Absent.TOPIC_ID);

        var response = rig.after(
                rig.start(DeleteTopicsMessages.API, new DeleteTopicsMessages.Request(List.of(topic), 0)),
                rig.topics::clear);

        assertThat(response.responses())
                .containsExactly(
                        new DeleteTopicsMessages.TopicResult("t", AdminRig.ID.toUuid(), KafkaError.NONE, null));
        assertThat(((DeleteTopicRequest) rig.sent.get(0)).getTopicId()).isEqualTo(AdminRig.ID.toString());
    }

    @Test
    void shouldRefuseDeletionsThatNameNoSingleTopic() {
        var topics = List.of(
                new DeleteTopicsMessages.Topic("t", Absent.TOPIC_ID),
                new DeleteTopicsMessages.Topic("t", Absent.TOPIC_ID),
                new DeleteTopicsMessages.Topic("t", AdminRig.ID.toUuid()),
                new DeleteTopicsMessages.Topic(null, Absent.TOPIC_ID),
                new DeleteTopicsMessages.Topic(null, new UUID(5, 5)));

        assertThat(rig.ask(DeleteTopicsMessages.API, new DeleteTopicsMessages.Request(topics, 0))
                        .responses())
                .extracting(DeleteTopicsMessages.TopicResult::errorCode)
                .containsExactly(
                        KafkaError.INVALID_REQUEST,
                        KafkaError.INVALID_REQUEST,
                        KafkaError.INVALID_REQUEST,
                        KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(rig.sent).isEmpty();
    }

    @Test
    void shouldNotNameAHiddenTopicThatIsDeletedById() {
        rig.restrictTo(Access.toTopic(Operation.ALL, "other"));
        var topic = new DeleteTopicsMessages.Topic(null, AdminRig.ID.toUuid());

        var result = rig.ask(DeleteTopicsMessages.API, new DeleteTopicsMessages.Request(List.of(topic), 0))
                .responses()
                .get(0);

        assertThat(result.errorCode()).isEqualTo(KafkaError.TOPIC_AUTHORIZATION_FAILED);
        assertThat(result.name()).isNull();
    }

    @Test
    void shouldAddPartitionsAndWaitForThem() {
        rig.decider = request -> AddPartitionsResponse.getDefaultInstance();
        var assignment = List.of(new CreatePartitionsMessages.Assignment(List.of(2, 1)));

        var response = rig.after(
                rig.start(CreatePartitionsMessages.API, growth(3, assignment)), () -> rig.topic("t", 3, Map.of()));

        assertThat(response.results().get(0).errorCode()).isEqualTo(KafkaError.NONE);
        assertThat(((AddPartitionsRequest) rig.sent.get(0)).getAssignment(0).getBrokersList())
                .containsExactly(2, 1);
    }

    @Test
    void shouldRefuseThePresentCountAndAnEmptyAssignment() {
        assertThat(rig.ask(CreatePartitionsMessages.API, growth(2, null))
                        .results()
                        .get(0)
                        .errorCode())
                .isEqualTo(KafkaError.INVALID_PARTITIONS);
        assertThat(rig.ask(CreatePartitionsMessages.API, growth(3, List.of()))
                        .results()
                        .get(0)
                        .errorCode())
                .isEqualTo(KafkaError.INVALID_REPLICA_ASSIGNMENT);
    }

    @Test
    void shouldDeleteRecordsAndGiveNoOffsetBesideAnError() {
        rig.decider = request ->
                DeleteRecordsResponse.newBuilder().setLogStartOffset(42).build();
        var partitions = List.of(
                new DeleteRecordsMessages.Partition(0, -1),
                new DeleteRecordsMessages.Partition(1, -2),
                new DeleteRecordsMessages.Partition(-1, 0));

        var response = rig.ask(
                DeleteRecordsMessages.API,
                new DeleteRecordsMessages.Request(List.of(new DeleteRecordsMessages.Topic("t", partitions)), 0));

        assertThat(response.topics().get(0).partitions())
                .containsExactly(
                        new DeleteRecordsMessages.PartitionResult(0, 42, KafkaError.NONE),
                        new DeleteRecordsMessages.PartitionResult(1, -1, KafkaError.OFFSET_OUT_OF_RANGE),
                        new DeleteRecordsMessages.PartitionResult(-1, -1, KafkaError.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(((DeleteRecordsRequest) rig.sent.get(0)).getBeforeOffset()).isEqualTo(-1);
    }

    private static CreatePartitionsMessages.Request growth(
            int count, List<CreatePartitionsMessages.Assignment> assignment) {
        return new CreatePartitionsMessages.Request(
                List.of(new CreatePartitionsMessages.Topic("t", count, assignment)), 0, false);
    }
}
