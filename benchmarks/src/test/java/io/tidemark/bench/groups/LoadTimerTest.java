package io.tidemark.bench.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;

final class LoadTimerTest {
    @Test
    void shouldMeasureExactlyOneLoad() {
        LoadTimer after = LoadTimer.parse("""
                # TYPE tidemark_group_load_seconds summary
                tidemark_group_load_seconds_max 9.0
                tidemark_group_load_seconds_count 18
                tidemark_group_load_seconds_sum{broker="1"} 1.5
                """);
        assertThat(after.millisSince(new LoadTimer(17, 1.25))).isEqualTo(250);
        assertThatIllegalStateException().isThrownBy(() -> after.millisSince(new LoadTimer(16, 1)));
        assertThatIllegalStateException().isThrownBy(() -> LoadTimer.parse("other 1"));
    }
}
