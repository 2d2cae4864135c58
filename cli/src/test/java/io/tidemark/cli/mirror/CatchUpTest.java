package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MirrorState.Mode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CatchUpTest {
    private final CatchUp catchUp = new CatchUp();

    private boolean isDone(int waitedSeconds, long committed, long sourceEnd, int ageSeconds) {
        LinkFixture link = new LinkFixture().reported("orders", 1, "", committed, sourceEnd, ageSeconds);
        return catchUp.behind(link.survey(), Duration.ofSeconds(waitedSeconds)).isEmpty();
    }

    @Test
    void shouldNotTrustALagOfZeroFromBeforeTheWait() {
        assertThat(isDone(0, 7, 7, 0)).isFalse();
        assertThat(isDone(20, 7, 7, 20)).isFalse();
        assertThat(isDone(21, 7, 7, 0)).isTrue();
    }

    @Test
    void shouldEndUnderLoadThoughTheLagIsNeverZero() {
        assertThat(isDone(2, 100, 110, 0)).isFalse();
        assertThat(isDone(3, 200, 210, 0)).isTrue();
    }

    @Test
    void shouldNotTrustTheLowAgeOfANewLeader() {
        assertThat(isDone(60, 10, -1, 0)).isFalse();
        assertThat(isDone(61, 10, 1_000, 1)).isFalse();
        assertThat(isDone(62, 999, 1_000, 2)).isFalse();
    }

    @Test
    void shouldWaitForMirrorsThatNobodyReportsButNotForSwitchedTopics() {
        LinkFixture link =
                new LinkFixture().partition("lost", -1, Mode.COPYING, "", 0).partition("done", 1, Mode.PROMOTED, "", 0);

        assertThat(catchUp.behind(link.survey(), Duration.ofHours(1)))
                .extracting(row -> row.name().topic())
                .containsExactly("lost");
    }
}
