package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.Clusters;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PaceTest {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Sample<String> READ = Sample.of("it", "value", 0);
    private static final Sample<String> FAILED =
            READ.failed(Clusters.failure(ErrorCode.AUTHENTICATION_FAILED, "expired"));

    private final Pace pace = Pace.adaptive(PERIOD);

    private static List<Long> pauses(Pace pace, Sample<?> result, int... tookSeconds) {
        return Arrays.stream(tookSeconds)
                .mapToObj(took -> pace.pause(result, Duration.ofSeconds(took)).toSeconds())
                .toList();
    }

    @Test
    void shouldPauseLongerOnlyWhileReadsStaySlow() {
        assertThat(pauses(pace, READ, 9, 0, 1, 1, 9, 9, 0)).containsExactly(2L, 2L, 2L, 4L, 4L, 10L, 2L);
    }

    @Test
    void shouldNotSlowDownASteadyRead() {
        assertThat(pauses(Pace.steady(PERIOD), READ, 3, 3, 3)).containsOnly(2L);
    }

    @Test
    void shouldBackOffFromWhatFailsAtOnceUntilItSucceeds() {
        assertThat(pauses(pace, FAILED, 0, 0, 0, 0, 0)).containsExactly(2L, 4L, 8L, 10L, 10L);
        assertThat(pauses(pace, READ, 0)).containsExactly(2L);
        assertThat(pauses(pace, FAILED, 0)).containsExactly(2L);
    }

    @Test
    void shouldKeepItsPeriodWhileTheClusterIsUnreachableAndAfterwards() {
        assertThat(pauses(pace, FAILED, 15, 15, 15)).containsOnly(2L);
        assertThat(pauses(pace, READ, 12)).containsOnly(2L);
    }

    @Test
    void shouldPauseLongAfterARefusal() {
        Sample<String> refused = READ.failed(Clusters.failure(ErrorCode.AUTHORIZATION_FAILED, "no"));

        assertThat(pace.pause(refused, Duration.ZERO)).isEqualTo(Pace.AFTER_REFUSAL);
    }
}
