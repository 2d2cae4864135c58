package io.tidemark.bench.groups;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MemberHistoryTest {
    private final MemberHistory history = new MemberHistory();

    @Test
    void shouldResumeWithTheFirstCommitThatBeganAfterTheMark() {
        history.mark(100);
        history.committed(99, 101);
        assertThat(history.resumedNs()).isEmpty();
        history.committed(102, 500);
        history.committed(501, 502);
        assertThat(history.resumedNs()).hasValue(500);
        history.mark(600);
        assertThat(history.resumedNs()).isEmpty();
    }

    @Test
    void shouldCountEachRebalanceSinceTheMarkOnce() {
        history.assigned();
        history.polled(1, 5);
        history.mark(0);
        history.polled(1, 5);
        assertThat(history.rebalances()).isZero();
        history.polled(-1, 0);
        history.assigned();
        assertThat(history.rebalances()).isEqualTo(1);
        history.polled(2, 5);
        assertThat(history.rebalances()).isEqualTo(1);
        history.polled(3, 5);
        assertThat(history.rebalances()).isEqualTo(2);
    }
}
