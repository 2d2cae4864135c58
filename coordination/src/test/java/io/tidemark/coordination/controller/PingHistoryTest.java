package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.Pinger.Pong;
import io.tidemark.coordination.broker.Pinger.Port;
import io.tidemark.coordination.zookeeper.HealthReport.Symptom;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PingHistoryTest {
    private final PingHistory history = new PingHistory(7);

    @Test
    void shouldReportNothingWhileOneResponseArrivesWithinEachTimeout() {
        for (int round = 0; round < 100; round++) {
            if (round % PingHistory.SILENT_ROUNDS == 0) {
                history.onPong(Port.PEER, Pong.OK);
                history.onPong(Port.CLIENT, Pong.OK);
            }
            assertThat(history.endRound(true)).isEmpty();
        }
    }

    @Test
    void shouldReportASilentClientAddressOnlyIfItWasEverReached() {
        for (int round = 0; round < 100; round++) {
            assertThat(peerResponds(false)).isEmpty();
        }
        for (int round = 0; round < PingHistory.SILENT_ROUNDS; round++) {
            assertThat(peerResponds(true)).isEmpty();
        }

        assertThat(peerResponds(true)).contains(Symptom.CLIENT_UNREACHABLE);
    }

    @Test
    void shouldDoubleTheHoldDownAtEachRelapseAndForgetItLater() {
        List<Integer> holdDowns =
                IntStream.range(0, 6).mapToObj(relapse -> stallAndRecover()).toList();
        assertThat(holdDowns).containsExactly(30, 60, 120, 240, 480, 960);

        assertThat(stallAndRecover())
                .as("it has been well for the longest hold-down")
                .isEqualTo(30);
    }

    private Optional<Symptom> peerResponds(boolean clientCounts) {
        history.onPong(Port.PEER, Pong.OK);
        return history.endRound(clientCounts);
    }

    private int stallAndRecover() {
        history.onPong(Port.PEER, Pong.STALLED);
        assertThat(history.endRound(false)).contains(Symptom.STALLED);
        int rounds = 1;
        while (peerResponds(false).isPresent()) {
            rounds++;
        }
        return rounds;
    }
}
