package io.tidemark.server.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AutopilotFindingsTest {
    @ParameterizedTest
    @CsvSource({
        "ON, 5999, 6000, 0",
        "ON, 6000, 6000, 1",
        "REPAIR, 1500, 1000, 1",
        "ADVISE, 1500, 1000, 0",
        "ON, 0, 6000, 0",
        "ON, 1500, 0, 0"
    })
    void shouldWarnOfASilenceTimeoutWithoutEffect(Mode mode, int silenceMs, int unresponsiveMs, int warnings) {
        Duration any = Duration.ofMinutes(1);
        AutopilotSettings settings =
                new AutopilotSettings(mode, any, any, 80, 1, DailyWindow.ALWAYS, Duration.ofMillis(silenceMs), any);

        assertThat(AutopilotFindings.ofSilenceTimeout(settings, Duration.ofMillis(unresponsiveMs)))
                .hasSize(warnings);
    }
}
