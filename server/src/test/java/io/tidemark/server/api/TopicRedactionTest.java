package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.tidemark.wire.v1.BrokersResponse;
import io.tidemark.wire.v1.CheckStopResponse;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import io.tidemark.wire.v1.ReassignmentsResponse;
import org.junit.jupiter.api.Test;

final class TopicRedactionTest {
    @Test
    void shouldLeaveOutTheReplicasAndMovesOfHiddenTopics() throws Exception {
        check(
                DescribeReplicasResponse.class,
                "broker_id: 1 replicas { partition { topic: 'secret' } } replicas { partition { topic: 'open' } }",
                "broker_id: 1 replicas { partition { topic: 'open' } }");
        check(
                ReassignmentsResponse.class,
                "reassignments { id: 'r' moves { move { topic_id: 'x' partition { topic: 'secret' } } }"
                        + " moves { move { partition { topic: 'open' } } } }",
                "reassignments { id: 'r' moves { move { partition { topic: 'open' } } } }");
    }

    @Test
    void shouldKeepEveryReasonNotToStopWithoutItsName() throws Exception {
        String others = " obstacles { subject: 'open/1' text: 'open/1 is' } obstacles { subject: '2' text: 'down' }";
        check(
                CheckStopResponse.class,
                "obstacles { kind: KIND_LAST_IN_SYNC subject: 'secret/7' text: 'secret/7 is' }" + others,
                "obstacles { kind: KIND_LAST_IN_SYNC subject: '(hidden)/0' text: 'a partition of a hidden topic is' }"
                        + others);
        check(
                BrokersResponse.class,
                "brokers { leaders: 2 pinned { topic: 'secret' partition: 7 } pinned { topic: 'open' } }",
                "brokers { leaders: 2 pinned { topic: '(hidden)' } pinned { topic: 'open' } }");
    }

    private static void check(Class<? extends Message> type, String response, String expected) throws Exception {
        assertThat(new TopicRedaction("open"::equals).apply(TextFormat.parse(response, type)))
                .isEqualTo(TextFormat.parse(expected, type));
    }
}
