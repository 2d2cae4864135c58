package io.tidemark.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.IsrProposal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ProposalWindowTest {
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final Deque<Consumer<IsrChannel.Answer>> inFlight = new ArrayDeque<>();
    private final ProposalWindow window = new ProposalWindow((proposal, answer) -> inFlight.add(answer), scheduler);

    @Test
    void shouldSendEveryProposalOfEachBurstAndFewAtATime() {
        for (int burst = 0; burst < 2; burst++) {
            // given
            List<IsrChannel.Answer> answers = new ArrayList<>();
            for (int number = 0; number < 1_000; number++) {
                window.propose(proposal(number), answers::add);
            }

            // when / then
            for (int left = 1_000; left > 0; left--) {
                assertThat(inFlight).hasSize(Math.min(left, ProposalWindow.MAX_IN_FLIGHT));
                inFlight.remove().accept(new IsrChannel.Answer.Failed(ErrorCode.NOT_CONTROLLER));
                scheduler.advance(Duration.ofMillis(1));
            }
            assertThat(answers).hasSize(1_000);
        }
    }

    private static IsrProposal proposal(int number) {
        return new IsrProposal(new TopicId(1, 2), new TopicPartition("t", number), 0, 0, List.of());
    }
}
