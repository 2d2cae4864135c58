package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Assignment;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Config;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Request;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Response;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.Topic;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages.TopicResult;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaKey;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.ReadYourWritesRoute;
import io.tidemark.server.kafka.common.RecordingExchange;
import io.tidemark.server.quota.LoopLoad;
import io.tidemark.server.quota.Throttle;
import io.tidemark.server.quota.Throttling;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TopicCreationTest {
    private static final CreateTopicResponse CREATED =
            CreateTopicResponse.newBuilder().setTopicId(AdminRig.ID.toString()).build();
    private static final CreateTopicResponse EXISTS =
            AdminRequest.CREATE_TOPIC.error(ErrorCode.TOPIC_ALREADY_EXISTS, "exists");

    private final AdminRig rig = new AdminRig();

    @BeforeEach
    void accept() {
        rig.decider = request -> CREATED;
    }

    @Test
    void shouldRespondWhenTheViewHasTheTopic() {
        Topic topic = new Topic(
                "t",
                -1,
                -1,
                List.of(),
                List.of(new Config("flush.ms", "0"), new Config("max.message.bytes", "104857600")));

        TopicResult result = rig.after(start(false, topic), () -> rig.topic("t", 3, Map.of()))
                .topics()
                .get(0);

        CreateTopicRequest sent = (CreateTopicRequest) rig.sent.get(0);
        assertThat(sent.getPartitions()).isZero();
        assertThat(sent.getReplicationFactor()).isZero();
        assertThat(sent.getRequestId()).isNotZero();
        assertThat(sent.getConfigsMap()).isEqualTo(Map.of("flush.ms", "1", "max.message.bytes", "66060288"));
        assertThat(result.topicId()).isEqualTo(AdminRig.ID.toUuid());
        assertThat(result.numPartitions()).isEqualTo(3);
        assertThat(result.configs())
                .contains(
                        new ConfigResult("flush.ms", "1", false, 1, false),
                        new ConfigResult("retention.ms", "1000", false, 4, false));
    }

    @Test
    void shouldRefuseTopicsWhileTheQuotaIsInDebtAndChargeNoneThatFailed() {
        Throttling throttling = new Throttling(rig.scheduler.clock(), () -> false);
        throttling.adopt(List.of(new ClientQuota(
                QuotaEntity.ofClient(QuotaEntity.Part.DEFAULT, QuotaEntity.Part.ABSENT),
                Map.of(QuotaKey.CONTROLLER_MUTATION_RATE, 1.0))));
        Throttle throttle = throttling.open(rig.caller.clientName(), new LoopLoad(), rig.scheduler::schedule);
        rig.caller = rig.caller.throttledBy(throttle);
        rig.decider = request -> {
            CreateTopicRequest create = (CreateTopicRequest) request;
            if (create.getName().equals("huge")) {
                return AdminRequest.CREATE_TOPIC.error(ErrorCode.INVALID_PARTITIONS, "too many");
            }
            rig.topic(create.getName(), 4, Map.of());
            return CREATED;
        };

        Response response = start(false, topic("huge", 1_000_000, 1), topic("first", -1, 1), topic("second", 1, 1))
                .response();

        assertThat(response.topics())
                .extracting(TopicResult::errorCode)
                .containsExactly(KafkaError.INVALID_PARTITIONS, KafkaError.NONE, KafkaError.THROTTLING_QUOTA_EXCEEDED);
        assertThat(throttle.throttleTimeMs(Throttle.Kind.PARTITION_CHANGE)).isEqualTo(3_000);
        assertThat(start(true, topic("dry", 1, 1)).response().topics().get(0).errorCode())
                .isEqualTo(KafkaError.NONE);
    }

    @Test
    void shouldValidateWithTheDefaultsAndNoRightToTheCluster() {
        rig.restrictTo(Access.toTopic(Operation.CREATE, "t"));

        TopicResult result = start(true, topic("t", -1, -1)).response().topics().get(0);

        assertThat(((CreateTopicRequest) rig.sent.get(0)).getValidateOnly()).isTrue();
        assertThat(result)
                .extracting(TopicResult::errorCode, TopicResult::numPartitions, TopicResult::replicationFactor)
                .containsExactly(KafkaError.NONE, 4, 2);
    }

    @Test
    void shouldRefuseEachBadTopicWithKafkasCodeAndSendTheOthers() {
        List<Assignment> reversed = List.of(new Assignment(1, List.of(2)), new Assignment(0, List.of(1)));

        RecordingExchange<Response> exchange = start(
                true,
                topic("twice", 1, 1),
                topic("twice", 2, 1),
                topic("none", 0, 1),
                topic("negative", -2, 1),
                topic("no-replicas", 1, 0),
                new Topic("both", 2, -1, reversed, List.of()),
                new Topic("gap", -1, -1, reversed.subList(0, 1), List.of()),
                new Topic("null", 1, 1, List.of(), List.of(new Config("retention.ms", null))),
                new Topic("good", -1, -1, reversed, List.of()));

        assertThat(exchange.response().topics())
                .extracting(TopicResult::errorCode)
                .containsExactly(
                        KafkaError.INVALID_REQUEST,
                        KafkaError.INVALID_PARTITIONS,
                        KafkaError.INVALID_PARTITIONS,
                        KafkaError.INVALID_REPLICATION_FACTOR,
                        KafkaError.INVALID_REQUEST,
                        KafkaError.INVALID_REPLICA_ASSIGNMENT,
                        KafkaError.INVALID_CONFIG,
                        KafkaError.NONE);
        assertThat(exchange.outcome).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(rig.sent).hasSize(1);
        assertThat(AdminMapper.assignment(((CreateTopicRequest) rig.sent.get(0)).getAssignmentList()))
                .containsExactly(List.of(1), List.of(2));
    }

    @Test
    void shouldWaitForTheNameOfADeletedTopicButNotOfAnExistingOne() {
        rig.decider = request -> EXISTS;
        rig.topic("old", 1, Map.of());

        assertThat(start(true, topic("old", 1, 1)).response().topics().get(0).errorCode())
                .isEqualTo(KafkaError.TOPIC_ALREADY_EXISTS);
        assertThat(rig.after(start(true, topic("deleted", 1, 1)), this::accept)
                        .topics()
                        .get(0)
                        .errorCode())
                .isEqualTo(KafkaError.NONE);
    }

    @Test
    void shouldWaitOnlyOnceForAViewThatLags() {
        RecordingExchange<Response> exchange = start(false, many(100));

        assertThat(rig.sent).hasSize(AdminJob.MAX_CONCURRENT);
        rig.scheduler.advance(ReadYourWritesRoute.MAX_WAIT);

        assertThat(exchange.response().topics()).hasSize(100).allMatch(topic -> topic.errorCode() == KafkaError.NONE);
    }

    @Test
    void shouldStopWhenTheConnectionCloses() {
        start(false, many(100)).disconnect();

        rig.scheduler.advance(ReadYourWritesRoute.MAX_WAIT);

        assertThat(rig.sent).hasSize(AdminJob.MAX_CONCURRENT);
        assertThat(rig.scheduler.size()).isZero();
    }

    @Test
    void shouldNotOverflowTheStackWhenWaitingPartsFinishAtOnce() {
        Topic[] topics = IntStream.range(0, 50_000)
                .mapToObj(i -> topic("t" + i, i < AdminJob.MAX_CONCURRENT ? 1 : 0, 1))
                .toArray(Topic[]::new);
        RecordingExchange<Response> exchange = start(false, topics);

        rig.scheduler.advance(AdminJob.SHORT_WAIT);

        assertThat(exchange.response().topics().get(topics.length - 1).errorCode())
                .isEqualTo(KafkaError.INVALID_PARTITIONS);
    }

    private static Topic[] many(int count) {
        return IntStream.range(0, count).mapToObj(i -> topic("t" + i, 1, 1)).toArray(Topic[]::new);
    }

    private static Topic topic(String name, int partitions, int factor) {
        return new Topic(name, partitions, factor, List.of(), List.of());
    }

    private RecordingExchange<Response> start(boolean validateOnly, Topic... topics) {
        return rig.start(CreateTopicsMessages.API, new Request(List.of(topics), 0, validateOnly));
    }
}
