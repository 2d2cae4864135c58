package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SilenceHistoryTest {
    private static final BrokerRegistration A = process(1, 10);
    private static final BrokerRegistration B = process(2, 20);

    private final SilenceHistory history = new SilenceHistory();
    private List<BrokerRegistration> watched = List.of(A, B);

    @Test
    void shouldReportSixRoundsAfterTheFirstPingWithoutAResponse() {
        rounds(1, A, B);
        rounds(2, B);
        assertThat(history.endRound(watched)).isEqualTo(new SilenceHistory.Round(true, false));
        rounds(3, B);
        assertThat(history.silent()).isEmpty();

        assertThat(history.endRound(watched)).isEqualTo(new SilenceHistory.Round(false, true));
        assertThat(history.silent()).isEqualTo(Map.of(1, 10L));
        assertThat(history.onResponse(A)).isTrue();
        assertThat(history.silent()).isEmpty();
    }

    @Test
    void shouldReportNoneOfMostEvenIfTheyGoAndReturnOneByOne() {
        rounds(1, A, B);
        rounds(1, B);
        rounds(20);
        assertThat(history.silent()).isEmpty();

        rounds(20, B);
        assertThat(history.silent()).isEmpty();
    }

    @Test
    void shouldKeepAReportWhenAnotherBrokerIsMissedLater() {
        rounds(1, A, B);
        rounds(7, B);
        rounds(20);

        assertThat(history.silent()).containsOnlyKeys(1);
    }

    @Test
    void shouldNotReportTheOnlyOtherBroker() {
        watched = List.of(A);
        rounds(1, A);
        rounds(20);

        assertThat(history.silent()).isEmpty();
    }

    @Test
    void shouldNotReportAProcessThatHasNeverResponded() {
        rounds(1, A, B);
        watched = List.of(process(1, 11), B);
        rounds(1, A, B);
        rounds(20, B);

        assertThat(history.silent()).isEmpty();
    }

    private void rounds(int count, BrokerRegistration... responding) {
        for (int round = 0; round < count; round++) {
            history.endRound(watched);
            List.of(responding).forEach(history::onResponse);
        }
    }

    static BrokerRegistration process(int id, long nonce) {
        Endpoint at = new Endpoint("broker-" + id, 9092);
        return new BrokerRegistration(id, nonce, nonce, at, at, at, "", List.of(), -1);
    }
}
