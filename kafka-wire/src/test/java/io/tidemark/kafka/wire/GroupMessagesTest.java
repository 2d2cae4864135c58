package io.tidemark.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.kafka.wire.messages.LeaveGroupMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import java.util.List;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors reach clients whose versions lack a field for them. */
final class GroupMessagesTest {
    @ParameterizedTest
    @CsvSource({
        "0, NONE, UNKNOWN_MEMBER_ID",
        "2, NONE, UNKNOWN_MEMBER_ID",
        "2, NOT_COORDINATOR, NOT_COORDINATOR",
        "3, NONE, NONE"
    })
    void shouldReportTheErrorOfTheOnlyMemberThatLeaves(int version, KafkaError ofGroup, KafkaError expected) {
        var member = new LeaveGroupMessages.MemberResult("m", null, KafkaError.UNKNOWN_MEMBER_ID);

        var read = (LeaveGroupResponseData)
                send(LeaveGroupMessages.API, version, new LeaveGroupMessages.Response(ofGroup, List.of(member)));

        assertThat((int) read.errorCode()).isEqualTo(expected.code());
    }

    @Test
    void shouldReportTheErrorOfAGroupInEachFetchedPartition() {
        var group = new OffsetFetchMessages.Group(
                "g", null, -1, List.of(new OffsetFetchMessages.Topic("t", List.of(3, 5))));
        var failed = OffsetFetchMessages.GroupResult.failed(group, KafkaError.NOT_COORDINATOR);

        var read = (OffsetFetchResponseData)
                send(OffsetFetchMessages.API, 1, new OffsetFetchMessages.Response(List.of(failed)));

        int code = KafkaError.NOT_COORDINATOR.code();
        assertThat(read.topics().get(0).partitions())
                .map(p -> tuple(p.partitionIndex(), p.committedOffset(), (int) p.errorCode()))
                .containsExactly(tuple(3, -1L, code), tuple(5, -1L, code));
    }

    @Test
    void shouldFailAFetchOfAllTopics() {
        var group = new OffsetFetchMessages.Group("g", null, -1, null);

        assertThat(OffsetFetchMessages.GroupResult.failed(group, KafkaError.NOT_COORDINATOR))
                .isEqualTo(new OffsetFetchMessages.GroupResult("g", List.of(), KafkaError.NOT_COORDINATOR));
    }

    private static <R> ApiMessage send(Api<?, R> api, int version, R response) {
        return Frames.response(api, version, api.writeResponse(Frames.CORRELATION_ID, version, response));
    }
}
