package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.Request;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.Response;
import io.tidemark.kafka.wire.messages.ElectLeadersMessages.Topic;
import io.tidemark.model.PartitionState;
import io.tidemark.wire.v1.ElectLeadersRequest;
import io.tidemark.wire.v1.ElectLeadersResponse;
import io.tidemark.wire.v1.ElectLeadersResponse.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ElectionsTest {
    private final AdminRig rig = new AdminRig();

    @BeforeEach
    void addTopic() {
        rig.topic("t", 3, Map.of());
    }

    @Test
    void shouldGiveEachPartitionItsOwnResult() {
        decide(Outcome.OUTCOME_ELECTED, Outcome.OUTCOME_NOT_NEEDED, Outcome.OUTCOME_IMPOSSIBLE);
        Request request = new Request(0, List.of(new Topic("t", List.of(0, 1, 2, 3, -1, 0))), 0);

        Response response = rig.after(rig.start(ElectLeadersMessages.API, request), this::elect);

        assertThat(((ElectLeadersRequest) rig.sent.get(0)).getPartitionsCount()).isEqualTo(3);
        assertThat(errors(response))
                .containsExactly(
                        KafkaError.NONE,
                        KafkaError.ELECTION_NOT_NEEDED,
                        KafkaError.PREFERRED_LEADER_NOT_AVAILABLE,
                        KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                        KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void shouldWaitForAnUncleanElectionAndLeaveOutThoseNotNeeded() {
        rig.partition("t", 0, PartitionState.NO_LEADER, List.of(1, 2));
        decide(Outcome.OUTCOME_BEGUN, Outcome.OUTCOME_NOT_NEEDED, Outcome.OUTCOME_IMPOSSIBLE);

        Response response = rig.after(rig.start(ElectLeadersMessages.API, new Request(1, null, 0)), this::elect);

        assertThat(errors(response)).containsExactly(KafkaError.NONE, KafkaError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    }

    @Test
    void shouldNotReportSuccessWithoutALeader() {
        rig.partition("t", 0, PartitionState.NO_LEADER, List.of(1, 2));
        decide(Outcome.OUTCOME_BEGUN);
        var exchange = rig.start(ElectLeadersMessages.API, new Request(1, List.of(new Topic("t", List.of(0))), 2_000));

        rig.scheduler.advance(Duration.ofSeconds(2));

        assertThat(errors(exchange.response())).containsExactly(KafkaError.REQUEST_TIMED_OUT);
    }

    @Test
    void shouldRefuseAnUnknownTypeForEachPartitionToo() {
        Response response = rig.ask(ElectLeadersMessages.API, new Request(2, List.of(new Topic("t", List.of(0))), 0));

        assertThat(response.errorCode()).isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(errors(response)).containsExactly(KafkaError.INVALID_REQUEST);
    }

    private void elect() {
        rig.partition("t", 0, 1, List.of(1, 2));
    }

    private void decide(Outcome... outcomes) {
        ElectLeadersResponse.Builder response = ElectLeadersResponse.newBuilder();
        for (int i = 0; i < outcomes.length; i++) {
            response.addResultsBuilder()
                    .setPartition(new PartitionKey("t", i).toWire())
                    .setOutcome(outcomes[i])
                    .setLeader(1);
        }
        rig.decider = request -> response.build();
    }

    private static Stream<KafkaError> errors(Response response) {
        return response.replicaElectionResults().get(0).partitionResult().stream()
                .map(PartitionResult::errorCode);
    }
}
