package io.tidemark.chaos.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.Sample;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MetricsPageTest {
    @Test
    void shouldSumOverLabelsAndLeaveOutWhatJsonCannotHold() {
        String page = """
                # HELP tidemark_purgatory_size 5
                tidemark_purgatory_size{kind="produce"} 2.0
                tidemark_purgatory_size{kind="a fetch"} 1.0E1
                tidemark_cleaner_max_dirty_ratio NaN
                tidemark_request_seconds_bucket{le="1"} 9
                process_open_fds 80
                """;

        assertThat(MetricsPage.parse(page))
                .isEqualTo(Map.of("tidemark_purgatory_size", 12.0, "process_open_fds", 80.0));
    }

    @Test
    void shouldKeepTheVersion() {
        assertThat(MetricsPage.parse("tidemark_build_info{version=\"0.3.0+12.g1a2b3c4d\"} 1\n"))
                .containsOnlyKeys(Sample.VERSION + "0.3.0+12.g1a2b3c4d");
    }
}
