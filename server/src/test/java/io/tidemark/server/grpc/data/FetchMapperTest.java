package io.tidemark.server.grpc.data;

import static io.tidemark.wire.v1.Isolation.ISOLATION_READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.OffsetsApi;
import io.tidemark.server.api.TimeOffsetsPort;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.wire.v1.FetchPartition;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.ListOffsetsPartition;
import io.tidemark.wire.v1.ListOffsetsPartition.Position;
import io.tidemark.wire.v1.ListOffsetsRequest;
import io.tidemark.wire.v1.ListOffsetsResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FetchMapperTest {
    private static final int MAX_BYTES = 1_000;
    private final List<ConsumerFetch.Request> handled = new ArrayList<>();
    private ErrorCode firstError;

    /** Through the request layer, to a handler that returns {@code results}. */
    private FetchResponse fetch(FetchRequest wire, ConsumerFetch.Result... results) {
        FetchApi api = new FetchApi(
                (request, callback) -> {
                    handled.add(request);
                    callback.accept(List.of(results));
                    return () -> {};
                },
                MAX_BYTES);
        FetchMapper.Parsed parsed = FetchMapper.fromWire(wire, api, Caller.ANONYMOUS);
        List<ConsumerFetch.Result> all = new ArrayList<>();
        api.fetch(Caller.ANONYMOUS, parsed.request(), all::addAll);
        var parts = parsed.order().merge(all, FetchMapper::toWire);
        firstError = FetchMapper.firstError(parts);
        return FetchServiceGrpc.getFetchMethod().parseResponse(FetchMapper.toWire(77, 0, parts).stream());
    }

    private static ConsumerFetch.Result empty(int partition) {
        return new ConsumerFetch.Result(
                new TopicPartition("a", partition), ErrorCode.NONE, "", 0, 0, ByteBuffer.allocate(0), null, -1, -1);
    }

    private static FetchPartition.Builder part(String topic, int partition) {
        return FetchPartition.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setCurrentLeaderEpoch(-1)
                .setFetchOffset(10)
                .setLastFetchedEpoch(3)
                .setMaxBytes(500);
    }

    @Test
    void shouldCutWhatIsAskedForToTheLimitOfAnAnswer() {
        // given
        FetchRequest wire = FetchRequest.newBuilder()
                .setMaxBytes(Integer.MAX_VALUE)
                .setMinBytes(7)
                .setMaxWaitMs(250)
                .addPartitions(part("a", 0).setMaxBytes(5_000))
                .addPartitions(part("a", 1))
                .build();

        // when
        fetch(wire, empty(0), empty(1));

        // then
        assertThat(handled.get(0))
                .isEqualTo(new ConsumerFetch.Request(
                        250,
                        7,
                        MAX_BYTES,
                        List.of(
                                new ConsumerFetch.Entry(new TopicPartition("a", 0), -1, 10, 3, MAX_BYTES),
                                new ConsumerFetch.Entry(new TopicPartition("a", 1), -1, 10, 3, 500)),
                        false,
                        handled.get(0).lease()));
    }

    @Test
    void shouldRefuseNegativeBoundsOfTheRequestForEveryPart() {
        // given
        FetchRequest sound =
                FetchRequest.newBuilder().addPartitions(part("a", 0)).build();

        // then
        for (FetchRequest wire : List.of(
                sound.toBuilder().setMaxBytes(-1).build(),
                sound.toBuilder().setMinBytes(-1).build(),
                sound.toBuilder().setMaxWaitMs(-1).build())) {
            fetch(wire);
            assertThat(firstError).isEqualTo(ErrorCode.INVALID_REQUEST);
        }
        assertThat(handled).isEmpty();
        fetch(sound, empty(0));
        assertThat(handled).hasSize(1);
    }

    @Test
    void shouldRefuseMalformedPartsAloneAndKeepTheOrder() {
        // given
        FetchRequest wire = FetchRequest.newBuilder()
                .setMaxBytes(100)
                .addPartitions(part("a", 0))
                .addPartitions(part("a", 1).setFetchOffset(-1))
                .addPartitions(part("a", 2).setMaxBytes(-1))
                .addPartitions(part("", 3))
                .build();
        ConsumerFetch.Result result = new ConsumerFetch.Result(
                new TopicPartition("a", 0),
                ErrorCode.NONE,
                "",
                90,
                5,
                ByteBuffer.wrap(new byte[] {1, 2, 3}),
                new EpochEnd(2, 8),
                4,
                6);

        // when
        FetchResponse response = fetch(wire, result);

        // then
        assertThat(response.getCorrelationId()).isEqualTo(77);
        assertThat(response.getResultsList().stream()
                        .map(FetchPartitionResult::getError)
                        .map(ErrorCodes::fromWire))
                .containsExactly(
                        ErrorCode.NONE,
                        ErrorCode.INVALID_REQUEST,
                        ErrorCode.INVALID_REQUEST,
                        ErrorCode.INVALID_REQUEST);
        FetchPartitionResult first = response.getResults(0);
        assertThat(first.getBatches().toByteArray()).containsExactly(1, 2, 3);
        assertThat(first.getHighWatermark()).isEqualTo(90);
        assertThat(first.getLogStartOffset()).isEqualTo(5);
        assertThat(first.getDiverging().getEpoch()).isEqualTo(2);
        assertThat(first.getDiverging().getEndOffset()).isEqualTo(8);
        assertThat(first.getLeader().getLeaderId()).isEqualTo(4);
        assertThat(first.getLeader().getLeaderEpoch()).isEqualTo(6);
    }

    @Test
    void shouldAnswerQuestionsForOffsets() {
        // given
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .addPartitions(position("a", 0, Position.POSITION_EARLIEST))
                .addPartitions(position("a", 0, Position.POSITION_LATEST))
                .addPartitions(position("a", 9, Position.POSITION_LATEST))
                .addPartitions(position("a", 0, Position.POSITION_UNSPECIFIED))
                .addPartitions(position("a", -4, Position.POSITION_LATEST))
                .addPartitions(position("a", 0, Position.POSITION_TIMESTAMP).toBuilder()
                        .setTimestampMs(1_234))
                .addPartitions(position("a", 1, Position.POSITION_TIMESTAMP).toBuilder()
                        .setTimestampMs(-1))
                .addPartitions(position("a", 2, Position.POSITION_TIMESTAMP))
                .build();

        // when
        List<TimeOffsetsPort.Question> searched = new ArrayList<>();
        OffsetsApi api = new OffsetsApi(
                FetchMapperTest::lookup,
                (questions, isWanted, callback) -> {
                    searched.addAll(questions);
                    callback.accept(List.of(
                            new OffsetLookup.Found(31, 7), new OffsetLookup.Refused(ErrorCode.THROTTLED, -1, -1)));
                },
                null);
        OffsetsMapper mapper = new OffsetsMapper(request);
        List<OffsetLookup> lookups = new ArrayList<>();
        api.list(Caller.ANONYMOUS, mapper.queries(), () -> true, lookups::addAll);
        ListOffsetsResponse response = mapper.toWire(lookups);

        // then
        assertThat(response.getResults(0).getOffset()).isEqualTo(1);
        assertThat(response.getResults(1).getOffset()).isEqualTo(50);
        assertThat(response.getResults(1).getLeaderEpoch()).isEqualTo(7);
        assertThat(ErrorCodes.fromWire(response.getResults(2).getError())).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(response.getResults(2).getLeader().getLeaderId()).isEqualTo(2);
        assertThat(response.getResults(2).getOffset()).isEqualTo(-1);
        assertThat(ErrorCodes.fromWire(response.getResults(3).getError())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(ErrorCodes.fromWire(response.getResults(4).getError())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(searched).containsExactly(question(0, 1_234), question(2, 0));
        assertThat(response.getResults(5).getOffset()).isEqualTo(31);
        assertThat(ErrorCodes.fromWire(response.getResults(6).getError())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(ErrorCodes.fromWire(response.getResults(7).getError())).isEqualTo(ErrorCode.THROTTLED);
        assertThat(response.getResults(6).getErrorMessage()).contains("timestamp_ms");
        assertThat(response.getResults(7).getErrorMessage()).isNotEmpty();
        assertThat(OffsetsMapper.firstError(response)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void shouldCarryTheIsolationAndTheLastStableOffset() {
        FetchRequest.Builder wire = FetchRequest.newBuilder().addPartitions(part("a", 0));
        ConsumerFetch.Result open = new ConsumerFetch.Result(
                new TopicPartition("a", 0),
                ErrorCode.NONE,
                "",
                9,
                0,
                ByteBuffer.allocate(0),
                null,
                -1,
                -1,
                0,
                List.of());

        assertThat(fetch(wire.build(), empty(0)).getResults(0).hasLastStableOffset())
                .isFalse();
        FetchPartitionResult result =
                fetch(wire.setIsolation(ISOLATION_READ_COMMITTED).build(), open).getResults(0);
        assertThat(result.hasLastStableOffset()).isTrue();
        assertThat(result.getLastStableOffset()).isZero();

        fetch(wire.setIsolationValue(99).build());
        assertThat(firstError).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(handled)
                .extracting(ConsumerFetch.Request::isolation)
                .containsExactly(Isolation.READ_UNCOMMITTED, Isolation.READ_COMMITTED);
    }

    @Test
    void shouldListOffsetsUnderTheIsolationOfTheRequest() {
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder()
                .addPartitions(position("a", 0, Position.POSITION_LATEST))
                .addPartitions(position("a", 0, Position.POSITION_TIMESTAMP))
                .setIsolation(ISOLATION_READ_COMMITTED);
        List<Object> asked = new ArrayList<>();
        OffsetsApi api = new OffsetsApi(
                (partition, topicId, which, epoch) -> {
                    asked.add(which);
                    return new OffsetLookup.Found(0, epoch);
                },
                (questions, isWanted, callback) -> asked.add(questions.get(0).isolation()),
                null);

        api.list(Caller.ANONYMOUS, new OffsetsMapper(request.build()).queries(), () -> true, lookups -> {});

        assertThat(asked).containsExactly(OffsetLookup.Which.LAST_STABLE, Isolation.READ_COMMITTED);
        assertThat(new OffsetsMapper(request.setIsolationValue(99).build()).queries())
                .isEmpty();
    }

    private static TimeOffsetsPort.Question question(int partition, long timestampMs) {
        return new TimeOffsetsPort.Question(
                new TopicPartition("a", partition), timestampMs, 7, null, Isolation.READ_UNCOMMITTED);
    }

    private static OffsetLookup lookup(TopicPartition partition, TopicId topicId, OffsetLookup.Which which, int epoch) {
        if (partition.partition() == 9) {
            return new OffsetLookup.Refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, 2, 8);
        }
        return new OffsetLookup.Found(which == OffsetLookup.Which.EARLIEST ? 1 : 50, epoch);
    }

    private static ListOffsetsPartition position(String topic, int partition, Position position) {
        return ListOffsetsPartition.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setCurrentLeaderEpoch(7)
                .setPosition(position)
                .build();
    }
}
