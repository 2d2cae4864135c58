package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.coordination.broker.PeerIdentifier;
import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.controller.BrokerCommands.LogEndAnswer;
import io.tidemark.coordination.controller.BrokerCommands.LogEnds;
import io.tidemark.coordination.controller.BrokerCommands.LogQuery;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.cleaner.internal.KeyCensus;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.model.internal.LogHistory;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.internal.CompactionNews;
import io.tidemark.replication.partition.Follower;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.TxnMapper;
import io.tidemark.server.grpc.control.CommandMapper;
import io.tidemark.server.grpc.data.ReplicaFetchMapper;
import io.tidemark.server.txn.Claims;
import io.tidemark.server.txn.OpenWrite;
import io.tidemark.server.txn.StableEnd;
import io.tidemark.server.txn.TxnPeers;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.wire.internal.v1.DescribeLogEndsRequest;
import io.tidemark.wire.internal.v1.DescribeLogEndsResponse;
import io.tidemark.wire.internal.v1.LogEndQuery;
import io.tidemark.wire.internal.v1.PushResponse;
import io.tidemark.wire.internal.v1.ReplicaFetchPartition;
import io.tidemark.wire.internal.v1.ReplicaFetchRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What brokers say to each other comes out as it went in. */
final class MappersTest {
    private static final Endpoint AT = new Endpoint("h", 1);
    private static final TopicId TOPIC_ID = new TopicId(-5, 7);
    private static final TopicPartition PARTITION = new TopicPartition("orders", 3);

    private static ClusterUpdate update() {
        PartitionState state = new PartitionState(
                TOPIC_ID,
                PARTITION,
                2,
                11,
                12,
                List.of(2, 1, 3),
                List.of(new Member(2, 0), new Member(1, 4)),
                List.of(new Member(3, 1)),
                2,
                9,
                Movement.NONE);
        TreeMap<String, String> configs = new TreeMap<>();
        configs.put("min.insync.replicas", "2");
        TreeMap<Integer, PartitionState> partitions = new TreeMap<>();
        partitions.put(3, state);
        TreeMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
        brokers.put(2, registration());
        brokers.put(
                3,
                new BrokerRegistration(3, 1, 1, AT, AT, AT, "", List.of("d"), -1)
                        .withKafka(new Endpoint("k", 9094))
                        .withMaxFormat(2));
        return new ClusterUpdate(
                true,
                brokers,
                2,
                List.of(new TopicState("orders", TOPIC_ID, configs, partitions)),
                List.of(new ClusterUpdate.DeletedTopic("old", new TopicId(1, 2))),
                BrokerPolicy.NONE,
                2,
                new TreeMap<>(),
                0);
    }

    private static BrokerRegistration registration() {
        return new BrokerRegistration(
                2,
                77,
                -8,
                new Endpoint("127.0.0.1", 9092),
                new Endpoint("::1", 9093),
                new Endpoint("localhost", 0),
                "rack-a",
                List.of("d1", "d2"),
                76);
    }

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void shouldKeepEveryErrorCodeWithItsNumber(ErrorCode code) {
        assertThat(ErrorCodes.toWire(code).getNumber())
                .isEqualTo(List.of(ErrorCode.values()).indexOf(code));
        assertThat(ErrorCodes.fromWire(ErrorCodes.toWire(code))).isEqualTo(code);
    }

    @Test
    void shouldKeepWhatBrokersSendForTransactions() {
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(7, Short.MAX_VALUE);
        TopicPartition partition = new TopicPartition("a", 2);
        SortedSet<TopicPartition> partitions = new TreeSet<>(List.of(partition));
        List<TxnPeers.MarkerWrite> writes =
                List.of(new TxnPeers.MarkerWrite(partition, new TxnMarker(producer, true, 4, 9)));

        assertThat(TxnMapper.fromWire(TxnMapper.toWire(writes))).isEqualTo(writes);
        Claims claims = new Claims(3, List.of(new OpenWrite(partition, 7)), List.of(new StableEnd(partition, 10, 12)));
        assertThat(TxnMapper.fromWire(TxnMapper.toWire(claims))).isEqualTo(claims);
        for (TxnRequest request : List.of(
                new TxnRequest.Verify("id", producer, partitions),
                new TxnRequest.Add("id", producer, partitions, TxnProtocol.V2))) {
            assertThat(TxnMapper.fromWire(TxnMapper.toWire(request))).isEqualTo(request);
        }
        for (TxnResponse response : List.of(
                new TxnResponse.Added(9), new TxnResponse.Failed(io.tidemark.model.ErrorCode.PRODUCER_FENCED, "why"))) {
            assertThat(TxnMapper.fromWire(TxnMapper.toWire(response))).isEqualTo(response);
        }
    }

    @Test
    void shouldTakeAnUnknownErrorForAServerError() {
        assertThat(ErrorCodes.fromWire(io.tidemark.wire.v1.ErrorCode.UNRECOGNIZED))
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void shouldCarryAPush() {
        // given
        Push.Request push = new Push.Request(2, 9, 77, 5, update());

        // then
        assertThat(CommandMapper.fromWire(CommandMapper.toWire(push))).isEqualTo(push);
    }

    @ParameterizedTest
    @EnumSource(Push.Result.class)
    void shouldCarryEveryAnswerToAPush(Push.Result result) {
        Push.Answer answer = new Push.Answer(5, result);
        assertThat(CommandMapper.fromWire(CommandMapper.toWire(answer))).contains(answer);
    }

    @Test
    void shouldTakeAnUnknownAnswerToAPushForNone() {
        assertThat(CommandMapper.fromWire(
                        PushResponse.newBuilder().setResultValue(99).build()))
                .isEmpty();
        assertThat(CommandMapper.fromWire(PushResponse.getDefaultInstance())).isEmpty();
    }

    @Test
    void shouldCarryAnIdentity() {
        assertThat(CommandMapper.fromWire(CommandMapper.toWire(new PeerIdentifier.Identity("c", 3, -1), 5)))
                .isEqualTo(new PeerIdentifier.Identity("c", 3, -1));
    }

    @Test
    void shouldCarryLogEnds() {
        // given
        LogHistory history = new LogHistory(
                5, 9, new TreeMap<>(Map.of(9, 8L)), Optional.of(new InheritedCommit(14, 11, 20)), 7, true);
        LogEnds ends = new LogEnds(
                77,
                List.of(
                        new LogEndAnswer(PARTITION, true, 11, 1L << 40, Optional.of(history)),
                        new LogEndAnswer(new TopicPartition("orders", 4), false, -1, 0)),
                30);
        List<LogQuery> queries = List.of(new LogQuery(TOPIC_ID, PARTITION));

        // then
        assertThat(CommandMapper.fromWire(CommandMapper.toWire(ends))).isEqualTo(ends);
        assertThat(CommandMapper.fromWire(DescribeLogEndsResponse.getDefaultInstance())
                        .epochCeiling())
                .isEqualTo(-1);
        assertThat(CommandMapper.fromWire(CommandMapper.toWire(77, queries))).isEqualTo(queries);
    }

    @Test
    void shouldRefuseMalformedCommands() {
        DescribeLogEndsRequest negative = DescribeLogEndsRequest.newBuilder()
                .addPartitions(
                        LogEndQuery.newBuilder().setTopic("t").setPartition(-1).setTopicId(TOPIC_ID.toString()))
                .build();
        assertThatThrownBy(() -> CommandMapper.fromWire(negative)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ReplicaFetchMapper.fromWire(ReplicaFetchRequest.newBuilder()
                        .addPartitions(
                                ReplicaFetchPartition.newBuilder().setTopic("t").setTopicId("short"))
                        .build()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldCarryAReplicaFetch() {
        // given
        ReplicaFetch.Request request = new ReplicaFetch.Request(
                new Follower(3, 88),
                5,
                6,
                500,
                1,
                1 << 20,
                List.of(
                        new FetchEntry(TOPIC_ID, PARTITION, 11, 1L << 35, 10, 4, 1 << 19, 1L << 34).withReaders(),
                        new FetchEntry(TOPIC_ID, new TopicPartition("orders", 8), 1, 2, 1, 0, 100),
                        new FetchEntry(new TopicId(5, 6), new TopicPartition("other", 0), 1, 2, 1, 0, 100)),
                List.of(new TopicPartition("orders", 9)),
                ReadLease.NONE,
                "eu-1a");

        // then
        assertThat(ReplicaFetchMapper.fromWire(ReplicaFetchMapper.toWire(1, request)))
                .isEqualTo(request);
    }

    @Test
    void shouldCarryTheAnswerToAReplicaFetch() {
        // given
        ReplicaFetch.Answer answer = new ReplicaFetch.Answer(
                ErrorCode.NONE,
                5,
                List.of(
                        new ReplicaFetch.Result(
                                PARTITION,
                                ErrorCode.NONE,
                                7,
                                1,
                                ByteBuffer.wrap(new byte[] {1, 2}),
                                null,
                                6,
                                0,
                                new CompactionNews(5, true, new KeyCensus(1, 7, 3, -9), 2)),
                        new ReplicaFetch.Result(
                                new TopicPartition("orders", 5),
                                ErrorCode.OFFSET_OUT_OF_RANGE,
                                -1,
                                20,
                                ByteBuffer.allocate(0),
                                null,
                                0,
                                30,
                                CompactionNews.NONE,
                                new RestartPoint(30, 2, ByteBuffer.wrap(new byte[] {3, 4}), List.of())),
                        new ReplicaFetch.Result(
                                new TopicPartition("orders", 4),
                                ErrorCode.NONE,
                                7,
                                1,
                                ByteBuffer.allocate(0),
                                new EpochEnd(3, 90))));

        // then
        assertThat(ReplicaFetchMapper.fromWire(
                        ReplicaFetchMapper.RESPONSES.parse(ReplicaFetchMapper.toWire(1, answer).stream())))
                .isEqualTo(answer);
    }
}
