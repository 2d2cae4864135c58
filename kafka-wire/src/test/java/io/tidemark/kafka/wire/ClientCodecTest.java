package io.tidemark.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** What a client needs beyond the fields that {@link KafkaCompatibilityTest} compares. */
final class ClientCodecTest {
    @Test
    void shouldReadAnUnknownErrorCodeAsAnError() {
        ByteBuffer frame = Frames.response(new ListGroupsResponseData().setErrorCode((short) 9_999), 3);

        assertThat(Frames.readResponse(ListGroupsMessages.API, 3, frame).errorCode())
                .isEqualTo(KafkaError.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void shouldRefuseTheResponseToAnotherRequest() {
        ByteBuffer frame = Frames.response(new ListGroupsResponseData(), 3).putInt(0, 7);

        assertThatThrownBy(() -> Frames.readResponse(ListGroupsMessages.API, 3, frame))
                .isInstanceOf(MalformedResponseException.class)
                .hasMessageContaining("correlation id");
    }

    @Test
    void shouldReadThatApiVersionsIsTooNewInTheOldestLayout() {
        ByteBuffer frame = withoutLength(ApiVersionsMessages.writeUnsupportedVersion(Frames.CORRELATION_ID));

        assertThat(Frames.readResponse(ApiVersionsMessages.API, 3, frame))
                .isEqualTo(ApiVersionsMessages.Response.of(
                        KafkaError.UNSUPPORTED_VERSION,
                        List.of(ApiVersionsMessages.ApiVersion.of(ApiVersionsMessages.API))));
    }

    @Test
    void shouldGiveRecordsAsWritableSlicesOfTheFrame() {
        var partition = new FetchResponseData.PartitionData()
                .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(new byte[] {1, 2, 3})));
        var topic = new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(partition));
        ByteBuffer frame = Frames.response(new FetchResponseData().setResponses(List.of(topic)), 11);

        ByteBuffer records = Frames.readResponse(FetchMessages.API, 11, frame)
                .responses()
                .get(0)
                .partitions()
                .get(0)
                .records();
        records.put(2, (byte) 9);

        assertThat(frame.array()).endsWith(1, 2, 9);
    }

    @Test
    void shouldNotDropTheKeysThatAnOldVersionHasNoRoomFor() {
        var request = new FindCoordinatorMessages.Request(0, List.of("a", "b"));

        assertThatThrownBy(
                        () -> FindCoordinatorMessages.API.client().orElseThrow().writeRequest(1, 3, "", request))
                .hasMessage("version 3 takes one element, not 2");
    }

    @Test
    void shouldReadTheMetadataOfTwoHundredThousandPartitions() {
        List<Integer> replicas = List.of(1001, 1002, 1003, 1004, 1005);
        var partition =
                new MetadataMessages.PartitionResult(KafkaError.NONE, 0, 1001, 7, replicas, replicas, List.of());
        var topic = new MetadataMessages.TopicResult(
                KafkaError.NONE, "t".repeat(40), Absent.TOPIC_ID, false, Collections.nCopies(4, partition), 0);
        var sent = new MetadataMessages.Response(
                List.of(), "id", 1, Collections.nCopies(50_000, topic), 0, KafkaError.NONE);
        ByteBuffer frame = withoutLength(MetadataMessages.API.writeResponse(Frames.CORRELATION_ID, 9, sent));

        assertThat(Frames.readResponse(MetadataMessages.API, 9, frame).equals(sent))
                .isTrue();
    }

    @Test
    void shouldRefuseASmallFrameThatWouldFillTheHeap() {
        int groups = 2_000_000;
        ByteBuffer frame = ByteBuffer.allocate(10 + 4 * groups);
        frame.putInt(Frames.CORRELATION_ID).putShort((short) 0).putInt(groups).clear();

        assertThatThrownBy(() -> Frames.readResponse(ListGroupsMessages.API, 0, frame))
                .isInstanceOf(MalformedResponseException.class)
                .hasMessage("the response would take more than 128 MiB of heap");
    }

    private static ByteBuffer withoutLength(List<ByteBuffer> pieces) {
        return Frames.join(pieces).position(Integer.BYTES);
    }
}
