package io.tidemark.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.Finding;
import io.tidemark.model.internal.CleanupPause;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a pause is a warning, and when a problem. */
final class PausedCleanupTest {
    private static final BrokerPolicy PAUSED = CleanupPause.addedTo(BrokerPolicy.NONE);

    private long nowNs;
    private boolean hasOlderBrokers;
    private final PausedCleanup check = new PausedCleanup(() -> nowNs, () -> hasOlderBrokers);

    @Test
    void shouldCountADayFromTheStartOfEachPause() {
        assertThat(after(BrokerPolicy.NONE, 30)).isEmpty();
        assertThat(after(PAUSED, 23)).containsExactly(Finding.Kind.CLEANUP_PAUSED);
        assertThat(after(PAUSED, 2)).containsExactly(Finding.Kind.CLEANUP_OVERDUE);
        assertThat(after(BrokerPolicy.NONE, 0)).isEmpty();
        assertThat(after(PAUSED, 1)).containsExactly(Finding.Kind.CLEANUP_PAUSED);
    }

    @Test
    void shouldSayThatOlderBrokersStillDelete() {
        check.observe(PAUSED);
        assertThat(check.findings()).singleElement().asString().doesNotContain("older release");

        hasOlderBrokers = true;

        assertThat(check.findings()).singleElement().asString().contains("older release, which ignores the pause");
    }

    private List<Finding.Kind> after(BrokerPolicy pushed, int hours) {
        check.observe(pushed);
        nowNs += Duration.ofHours(hours).toNanos();
        return check.findings().stream().map(Finding::kind).toList();
    }
}
