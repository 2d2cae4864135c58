package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LagTest {
    private final Lag lag = new Lag();

    // Fails if: a response that omits the partition confirms its end; a new end stays confirmed.
    @Test
    void shouldConfirmAnEndOnlyWhenTheSourceRepeatsIt() {
        lag.onSourceEnd(64, 1);
        lag.onUnchanged(2);
        assertThat(lag.isEndConfirmed()).isFalse();

        lag.onSourceEnd(64, 3);
        lag.onUnchanged(4);
        assertThat(lag.isEndConfirmed()).isTrue();

        lag.onSourceEnd(65, 5);
        assertThat(lag.isEndConfirmed()).isFalse();
    }
}
