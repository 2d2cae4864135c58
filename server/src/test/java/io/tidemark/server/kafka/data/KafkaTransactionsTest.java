package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AddOffsetsToTxnMessages;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages.Topic;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.TopicNames;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Refusals that reach no coordinator. The rig's cluster has storage format 1. */
final class KafkaTransactionsTest {
    private static final Access ON_ID = Access.toTransactionalId(Operation.WRITE, "id");

    private final DataRig rig = new DataRig(false);

    @Test
    void shouldSendAProducerBackToFindCoordinatorAndLogTheRemedy() {
        var exchange = rig.send(InitProducerIdMessages.API, 5, new InitProducerIdMessages.Request("id", 1, -1, -1));

        assertThat(exchange.response())
                .isEqualTo(new InitProducerIdMessages.Response(KafkaError.COORDINATOR_NOT_AVAILABLE, -1, -1));
        assertThat(exchange.warnings).singleElement().asString().contains("tidemark cluster upgrade-format");
    }

    @Test
    void shouldNameThePartitionsThatPreventAnAddWithoutRevealingTopics() {
        Topic[] topics = {
            new Topic("t", List.of(0, 9)), new Topic("secret", List.of(0)), new Topic(TopicNames.OFFSETS, List.of(0))
        };

        rig.restrictTo(
                ON_ID, Access.toTopic(Operation.WRITE, "t"), Access.toTopic(Operation.WRITE, TopicNames.OFFSETS));
        assertThat(add(topics))
                .containsExactly(
                        KafkaError.OPERATION_NOT_ATTEMPTED,
                        KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                        KafkaError.TOPIC_AUTHORIZATION_FAILED,
                        KafkaError.INVALID_TOPIC_EXCEPTION);

        rig.restrictTo(Access.toTopic(Operation.WRITE, "t"));
        assertThat(add(topics)).hasSize(4).containsOnly(KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    @Test
    void shouldNeedTheRightToReadAGroupThatIsAdded() {
        rig.restrictTo(ON_ID);

        assertThat(rig.send(AddOffsetsToTxnMessages.API, 4, new AddOffsetsToTxnMessages.Request("id", 1, 0, "g"))
                        .response()
                        .errorCode())
                .isEqualTo(KafkaError.GROUP_AUTHORIZATION_FAILED);
    }

    private List<KafkaError> add(Topic... topics) {
        return rig
                .send(
                        AddPartitionsToTxnMessages.API,
                        3,
                        new AddPartitionsToTxnMessages.Request("id", 1, 0, List.of(topics)))
                .response()
                .resultsByTopicV3AndBelow()
                .stream()
                .flatMap(topic -> topic.resultsByPartition().stream())
                .map(AddPartitionsToTxnMessages.PartitionResult::partitionErrorCode)
                .toList();
    }
}
