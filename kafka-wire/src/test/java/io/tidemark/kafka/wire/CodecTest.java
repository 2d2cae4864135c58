package io.tidemark.kafka.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.AlterConfigsMessages;
import io.tidemark.kafka.wire.messages.AlterUserScramCredentialsMessages;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.Apis;
import io.tidemark.kafka.wire.messages.CreateAclsMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.IncrementalAlterConfigsMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases that random messages do not reach. */
final class CodecTest {
    @Test
    void shouldOfferTheseVersions() {
        assertThat(Apis.ALL.stream()
                        .map(api -> api + " " + api.minAdvertisedVersion() + "-" + api.maxVersion())
                        .collect(Collectors.joining(", ")))
                .isEqualTo("""
                        ApiVersions 0-5, Metadata 0-13, DescribeTopicPartitions 0-0, \
                        Produce 0-13, Fetch 4-16, ListOffsets 1-11, \
                        OffsetForLeaderEpoch 2-4, InitProducerId 0-5, DescribeCluster 0-2, FindCoordinator 0-4, \
                        CreateTopics 2-7, DeleteTopics 1-6, CreatePartitions 0-3, DeleteRecords 0-2, \
                        DescribeConfigs 1-4, AlterConfigs 0-2, IncrementalAlterConfigs 0-1, \
                        ListConfigResources 0-1, DescribeLogDirs 1-4, \
                        ElectLeaders 0-2, AlterPartitionReassignments 0-1, ListPartitionReassignments 0-0, \
                        DescribeAcls 1-3, CreateAcls 1-3, DeleteAcls 1-3, SaslHandshake 0-1, SaslAuthenticate 0-2, \
                        DescribeClientQuotas 0-1, AlterClientQuotas 0-1, \
                        DescribeUserScramCredentials 0-0, AlterUserScramCredentials 0-0, \
                        OffsetCommit 2-10, OffsetFetch 1-10, JoinGroup 0-9, SyncGroup 0-5, Heartbeat 0-4, \
                        LeaveGroup 0-5, DescribeGroups 0-6, ListGroups 0-5, DeleteGroups 0-2, OffsetDelete 0-0, \
                        ConsumerGroupHeartbeat 0-1, ConsumerGroupDescribe 0-1, ShareGroupHeartbeat 1-1, \
                        ShareGroupDescribe 1-1, ShareFetch 1-2, ShareAcknowledge 1-2, DescribeShareGroupOffsets 0-1, \
                        AlterShareGroupOffsets 0-0, DeleteShareGroupOffsets 0-0, AddPartitionsToTxn 0-3, \
                        AddOffsetsToTxn 0-4, EndTxn 0-5, TxnOffsetCommit 0-6, WriteTxnMarkers 1-1, \
                        DescribeProducers 0-0, DescribeTransactions 0-0, ListTransactions 0-2""");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 14})
    void shouldRefuseOtherVersions(int version) {
        assertThatThrownBy(() -> ProduceMessages.API.readRequest(ByteBuffer.allocate(100), version))
                .isInstanceOf(MalformedRequestException.class)
                .hasMessage("Produce version " + version + " is not supported, only 3 to 13");
    }

    @Test
    void shouldRefuseANewerApiVersionsInTheLayoutOfVersionZero() {
        assertThat(Frames.join(ApiVersionsMessages.writeUnsupportedVersion(7)))
                .isEqualTo(hex("00000010 00000007 0023 00000001 0012 0000 0005"));
    }

    /** Each is the body of an ApiVersions of version 3, with the header's tags in front. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            00 00 01 00         | a string that is required is null
            00 05 61            | a string has length 4, but 1 bytes are left
            01 00 7f            | a tagged field has length 127, but 0 bytes are left
            01 00 ffffffff0f    | a varint has more than 31 bits
            00 808080808000     | a varint has more than 31 bits
            ffffffff07 0000     | the frame ends before the request does
            """)
    void shouldNameTheCause(String body, String cause) {
        assertThatThrownBy(() -> ApiVersionsMessages.API.readRequest(hex(body), 3))
                .isInstanceOf(MalformedRequestException.class)
                .hasMessage(cause);
    }

    @Test
    void shouldRefuseACompactStringThatAnOlderVersionCouldNotHold() {
        assertThat(ApiVersionsMessages.API
                        .readRequest(hex("00 808002" + "61".repeat(32_767) + "01 00"), 3)
                        .clientSoftwareName())
                .hasSize(32_767);
        assertThatThrownBy(
                        () -> ApiVersionsMessages.API.readRequest(hex("00 818002" + "61".repeat(32_768) + "01 00"), 3))
                .hasMessage("a string has 32768 bytes; the limit is 32767");
    }

    @Test
    void shouldTreatInvalidUtf8AndTrailingBytesAsKafkaDoes() {
        String body = "0004 61ffc362 dead";
        assertThat(SaslHandshakeMessages.API.readRequest(hex(body), 1).mechanism())
                .isEqualTo(new SaslHandshakeRequestData(new ByteBufferAccessor(hex(body)), (short) 1).mechanism())
                .isEqualTo("a\ufffd\ufffdb");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldTruncateALongStringBetweenCharacters(int version) {
        var response = new CreateAclsMessages.Response(List.of(
                new CreateAclsMessages.CreationResult(KafkaError.INVALID_REQUEST, "🌊".repeat(10_000)),
                new CreateAclsMessages.CreationResult(KafkaError.INVALID_REQUEST, "a".repeat(32_768))));

        var read = (CreateAclsResponseData) Frames.response(
                CreateAclsMessages.API,
                version,
                CreateAclsMessages.API.writeResponse(Frames.CORRELATION_ID, version, response));

        assertThat(read.results())
                .extracting(CreateAclsResponseData.AclCreationResult::errorMessage)
                .containsExactly("🌊".repeat(32_767 / 4), "a".repeat(32_767));
    }

    @Test
    void shouldSliceProducedBatchesFromTheFrame() {
        ByteBuffer frame = Frames.direct(hex("ffff 0001 000003e8 00000001 000174 00000001 00000000 00000002 0a0b"));
        ByteBuffer records = ProduceMessages.API
                .readRequest(frame, 3)
                .topicData()
                .get(0)
                .partitionData()
                .get(0)
                .records();

        frame.put(frame.limit() - 1, (byte) 0x0c);

        assertThat(records).isEqualTo(hex("0a0c"));
    }

    @Test
    void shouldNeitherCopyNorConsumeFetchedBatches() {
        ByteBuffer batches = Frames.direct(hex("ff 0a0b")).position(1);
        var partition = new FetchMessages.PartitionResult(0, KafkaError.NONE, 1, 1, 0, null, null, null, -1, batches);
        var topic = new FetchMessages.TopicResult("t", Absent.TOPIC_ID, List.of(partition));
        List<ByteBuffer> pieces = FetchMessages.API.writeResponse(
                1, 12, new FetchMessages.Response(KafkaError.NONE, 0, List.of(topic), List.of()));

        batches.put(2, (byte) 0x0c);

        assertThat(pieces).contains(hex("0a0c"));
        pieces.forEach(piece -> piece.position(piece.limit()));
        assertThat(batches.position()).isOne();
    }

    @Test
    void shouldLeaveAGapForBatchesInAFile() {
        ByteBuffer standIn = ByteBuffer.allocate(0);
        ByteBuffer batches = hex("0a0b0c");

        List<ByteBuffer> pieces = new ArrayList<>(fetchResponse(standIn, batches.remaining()));
        pieces.replaceAll(piece -> piece == standIn ? batches.duplicate() : piece);

        assertThat(Frames.join(pieces)).isEqualTo(Frames.join(fetchResponse(batches, 0)));
    }

    private static List<ByteBuffer> fetchResponse(ByteBuffer records, int fileBytes) {
        var partition = new FetchMessages.PartitionResult(
                0, KafkaError.NONE, 1, 1, 0, null, null, null, -1, records, fileBytes);
        var topic = new FetchMessages.TopicResult("t", Absent.TOPIC_ID, List.of(partition));
        return FetchMessages.API.writeResponse(
                1, 12, new FetchMessages.Response(KafkaError.NONE, 0, List.of(topic), List.of()));
    }

    @Test
    void shouldCopyBytesOutOfTheFrame() {
        ByteBuffer frame = hex("00000002 0a0b");
        byte[] token = SaslAuthenticateMessages.API.readRequest(frame, 1).authBytes();

        frame.put(5, (byte) 0);

        assertThat(token).containsExactly(0x0a, 0x0b);
    }

    @Test
    void shouldPrintNoSecret() {
        byte[] secret = "hunter2".getBytes(UTF_8);
        List<Record> records = List.of(
                new SaslAuthenticateMessages.Request(secret),
                new SaslAuthenticateMessages.Response(KafkaError.NONE, null, secret, 0),
                new AlterUserScramCredentialsMessages.Upsertion("user", 1, 4096, secret, secret),
                new AlterConfigsMessages.Config("ssl.key.password", "hunter2"),
                new IncrementalAlterConfigsMessages.Config("ssl.key.password", 0, "hunter2"));

        assertThat(records.toString())
                .doesNotContain(
                        "hunter2", Arrays.toString(secret), HexFormat.of().formatHex(secret));
    }

    private static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
    }
}
