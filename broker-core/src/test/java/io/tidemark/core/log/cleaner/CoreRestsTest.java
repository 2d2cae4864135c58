package io.tidemark.core.log.cleaner;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CoreRestsTest {
    private static final Duration STEP = Duration.ofNanos(500_000);

    private final ManualClock clock = new ManualClock(0, 0);
    private final CoreRests rests = new CoreRests(clock);

    // Fails if: CoreRests.after does not wait for notBeforeNs, or does not add up small steps.
    @ParameterizedTest
    @CsvSource({"128, 100, 1000", "32, 100, 333", "128, 5000, 25"})
    void shouldRestOftenButForAFifthOfTheTimeAtMost(int stepKibibytes, int restMicros, int expected) {
        // when: half a second of work
        int taken = 0;
        for (int step = 0; step < 1_000; step++) {
            rests.onResumed();
            clock.advance(STEP);
            if (!rests.after(stepKibibytes << 10).isZero()) {
                taken++;
                clock.advance(Duration.ofNanos(restMicros * 1_000L));
            }
        }

        // then
        assertThat(taken).isEqualTo(expected);
    }
}
