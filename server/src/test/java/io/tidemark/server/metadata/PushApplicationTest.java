package io.tidemark.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.coordination.broker.Push;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.PartitionState;
import io.tidemark.server.status.States;
import org.junit.jupiter.api.Test;

/** What a push does that fails half-way: nothing passes for applied that was not, and a full one heals it. */
final class PushApplicationTest extends PushFixture {
    @Test
    void shouldAskForTheFullStateAfterAPushThatFailedHalfWay() {
        // given
        assertThat(push(1, true, States.partition(0, 1, 1, 1)).result()).isEqualTo(Push.Result.APPLIED);
        assertThat(leaderEpoch()).isEqualTo(1);
        observed.clear();

        // when metadata has taken it, and the replicas fail
        broken = true;
        PartitionState second = States.partition(0, 1, 2, 1);
        assertThatThrownBy(() -> push(2, false, second)).hasMessage("as told");
        broken = false;

        // then its repetition does not pass for applied, nor does what comes after it
        assertThat(metadata.view().partition(ORDERS_0)).contains(second);
        assertThat(metadata.pendingPush().isFinished())
                .as("nobody waits for it")
                .isTrue();
        assertThat(push(2, false, second)).isEqualTo(new Push.Answer(2, Push.Result.NEED_FULL));
        assertThat(push(3, false, States.partition(0, 1, 3, 1)).result()).isEqualTo(Push.Result.NEED_FULL);
        assertThat(leaderEpoch()).isEqualTo(1);
        assertThat(observed).isEmpty();

        // when
        Push.Answer healed = push(3, true, States.partition(0, 1, 3, 1));

        // then
        assertThat(healed).isEqualTo(new Push.Answer(3, Push.Result.APPLIED));
        assertThat(leaderEpoch()).isEqualTo(3);
        assertThat(observed).hasSize(1);
        assertThat(push(4, false, States.partition(0, 1, 4, 1)).result()).isEqualTo(Push.Result.APPLIED);
        assertThat(leaderEpoch()).isEqualTo(4);
    }

    @Test
    void shouldLetRequestsWaitFromTheListingOfAPartitionUntilItIsLed() {
        push(1, true, States.partition(0, 1, 1, 1));
        note("confirmed");

        assertThat(steps)
                .containsExactly(
                        "before metadata",
                        "metadata, listed, requests wait",
                        "applied, listed, requests wait",
                        "confirmed, listed");
    }

    @Test
    void shouldLetRequestsWaitOnlyForANewLeadership() {
        push(1, true, States.partition(0, 1, 1, 1));

        push(2, true, States.partition(0, 1, 1, 1));
        assertThat(metadata.pendingPush().takesOverAny()).isFalse();

        push(3, false, States.partition(0, 1, 2, 1));
        assertThat(metadata.pendingPush().takesOver("orders", 0)).isTrue();
    }

    @Test
    void shouldConfirmNoPushAfterAStorageFailure() {
        storageFailures.onStorageFailure(new KafkaStorageException("on another thread"));

        assertThat(push(1, true, States.partition(0, 1, 1, 1)).result()).isEqualTo(Push.Result.RETRY);
        assertThat(push(1, true, States.partition(0, 1, 1, 1)).result())
                .as("its repetition")
                .isEqualTo(Push.Result.RETRY);
    }
}
