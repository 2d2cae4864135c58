package io.tidemark.replication.internal;

import static io.tidemark.replication.internal.LeadershipChecks.Result.CONFIRMED;
import static io.tidemark.replication.internal.LeadershipChecks.Result.OVERDUE;
import static io.tidemark.replication.internal.LeadershipChecks.Result.PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.TestStates;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeadershipChecksTest {
    private static final PartitionState LED = led(0, 1);
    private static final PartitionState OTHER = led(1, 1);

    private final ManualScheduler time = new ManualScheduler(new ManualClock(0, 0));
    private final ManualLeaderStore store = new ManualLeaderStore();
    private final List<TopicPartition> woken = new ArrayList<>();
    private final LeadershipChecks checks = new LeadershipChecks(store, time.clock(), woken::add);

    @Test
    void shouldNotApplyAConfirmationToAPositionThatArrivedAfterItsRequest() {
        assertThat(checks.check(LED, 10, -1)).isEqualTo(PENDING);
        assertThat(checks.check(LED, 11, -1)).isEqualTo(PENDING);

        store.confirmAll();

        assertThat(woken).containsExactly(LED.partition());
        assertThat(checks.check(LED, 10, -1)).isEqualTo(CONFIRMED);
        assertThat(checks.check(LED, 11, -1)).isEqualTo(PENDING);
        assertThat(checks.check(LED, 10, 2)).isEqualTo(PENDING);
        assertThat(checks.check(led(0, 3), 10, -1)).isEqualTo(PENDING);
    }

    @Test
    void shouldAskForAllWaitingPositionsInOneRequest() {
        checks.check(LED, 10, -1);
        checks.check(LED, 10, -1);
        checks.check(LED, 11, -1);
        checks.check(LED, 12, -1);
        checks.check(OTHER, 5, -1);
        assertThat(store.outstanding()).containsExactly(List.of(LED));

        store.confirmAll();
        assertThat(store.outstanding()).containsExactly(List.of(LED, OTHER));
        store.confirm(OTHER);

        assertThat(store.outstanding()).isEmpty();
        assertThat(checks.isUnconfirmed(LED, 12, -1)).isTrue();
        assertThat(checks.isUnconfirmed(OTHER, 5, -1)).isFalse();
    }

    @Test
    void shouldAskAgainOnlyWhenTheConsumerDoes() {
        checks.check(LED, 10, -1);
        store.confirm();
        time.advance(LeadershipChecks.OVERDUE_AFTER);
        assertThat(store.outstanding()).isEmpty();
        assertThat(woken).isEmpty();

        assertThat(checks.check(LED, 10, -1)).isEqualTo(OVERDUE);
        store.confirmAll();

        assertThat(checks.check(LED, 10, -1)).isEqualTo(CONFIRMED);
    }

    @Test
    void shouldKeepAConfirmationUntilShortlyAfterItsUse() {
        checks.check(LED, 10, -1);
        checks.check(LED, 11, -1);
        store.confirmAll();
        store.confirmAll();

        time.advance(LeadershipChecks.KEPT_UNUSED.dividedBy(2));
        assertThat(checks.check(LED, 10, -1)).isEqualTo(CONFIRMED);
        time.advance(LeadershipChecks.KEPT_AFTER_USE.dividedBy(2));
        assertThat(checks.check(LED, 10, -1)).isEqualTo(CONFIRMED);
        time.advance(LeadershipChecks.KEPT_AFTER_USE.dividedBy(2));
        assertThat(checks.check(LED, 10, -1)).isEqualTo(PENDING);

        time.advance(LeadershipChecks.KEPT_UNUSED.dividedBy(2));
        assertThat(checks.check(LED, 11, -1)).isEqualTo(PENDING);
    }

    @Test
    void shouldForgetTheOldestPositionAtTheLimit() {
        for (int offset = 0; offset <= LeadershipChecks.MAX_POSITIONS; offset++) {
            checks.check(LED, offset, -1);
        }

        assertThat(checks.isUnconfirmed(LED, 0, -1)).isFalse();
        assertThat(checks.isUnconfirmed(LED, 1, -1)).isTrue();
        store.confirmAll();
        assertThat(checks.check(LED, 0, -1)).isEqualTo(PENDING);
    }

    private static PartitionState led(int index, int leaderEpoch) {
        return TestStates.led(new TopicPartition("t", index), 1, leaderEpoch, leaderEpoch, 1, 2, 3);
    }
}
