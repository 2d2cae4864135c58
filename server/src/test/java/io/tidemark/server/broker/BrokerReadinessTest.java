package io.tidemark.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ClusterUpdate.DeletedTopic;
import io.tidemark.model.TopicState;
import io.tidemark.server.status.States;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import org.junit.jupiter.api.Test;

/** What a broker says of itself: in sync means in every in-sync set that it belongs to. */
final class BrokerReadinessTest {
    private final Set<BrokerObserver.Condition> holding = EnumSet.noneOf(BrokerObserver.Condition.class);
    private final BrokerReadiness readiness = new BrokerReadiness(new BrokerObserver() {
        @Override
        public void conditionIs(Condition condition, boolean holds) {
            var unused = holds ? holding.add(condition) : holding.remove(condition);
        }

        @Override
        public void stopping() {
            holding.clear();
        }
    });
    private final InSyncCensus census = new InSyncCensus(2);

    private void push(boolean full, List<DeletedTopic> deleted, TopicState... topics) {
        ClusterUpdate update = new ClusterUpdate(full, States.brokers(1, 2, 3), 1, List.of(topics), deleted);
        readiness.stateReceived(census.observe(update));
    }

    private boolean inSync() {
        return holding.contains(BrokerObserver.Condition.IN_SYNC);
    }

    @Test
    void shouldEndTheStartOnlyWhenRegisteredAndTold() {
        readiness.registered();
        AtomicBoolean ready = new AtomicBoolean();
        readiness.whenFirstReady(() -> ready.set(true));
        assertThat(ready).isFalse();
        push(true, List.of());
        assertThat(ready).isTrue();
    }

    @Test
    void shouldNotBeReadyWhileItRefusesToLead() {
        readiness.registered();
        readiness.refusesToLead(2);
        push(true, List.of());

        assertThat(readiness.missing()).singleElement().asString().contains("cannot lead 2");
        assertThat(holding.contains(BrokerObserver.Condition.READY)).isFalse();
    }

    @Test
    void shouldBeInSyncOnlyWithEveryPartition() {
        // given a restarted broker that was taken out of one of two in-sync sets
        readiness.registered();
        assertThat(inSync()).as("nothing was told yet").isFalse();
        push(true, List.of(), States.topic(States.partition(0, 1, 1, 1, 2, 3), States.partition(1, 1, 1, 1, 3)));
        assertThat(holding.contains(BrokerObserver.Condition.READY)).isTrue();
        assertThat(inSync()).as("ready is not in sync").isFalse();

        // when it has caught up
        push(false, List.of(), States.topic(States.partition(1, 1, 1, 1, 2, 3)));

        // then
        assertThat(inSync()).isTrue();
        push(false, List.of(), States.topic(States.partition(0, 1, 1, 1)));
        assertThat(inSync()).isFalse();
    }

    @Test
    void shouldNotWaitForADeletedTopicOrOneThatAFullUpdateLeavesOut() {
        readiness.registered();
        push(true, List.of(), States.topic(States.partition(0, 1, 1, 1)));
        assertThat(inSync()).isFalse();
        push(false, List.of(new DeletedTopic("orders", States.TOPIC_ID)));
        assertThat(inSync()).isTrue();
        push(false, List.of(), States.topic(States.partition(0, 1, 1, 1)));
        assertThat(inSync()).isFalse();
        push(true, List.of());
        assertThat(inSync()).isTrue();
    }

    @Test
    void shouldNotKnowWithoutARegistrationUntilItIsToldAgain() {
        // given
        readiness.registered();
        push(true, List.of(), States.topic(States.partition(0, 1, 1, 1, 2, 3)));
        assertThat(inSync()).isTrue();

        // when
        readiness.registrationLost();
        assertThat(inSync()).isFalse();
        readiness.registered();

        // then
        assertThat(inSync())
                .as("the controller may have taken it out meanwhile")
                .isFalse();
        push(true, List.of(), States.topic(States.partition(0, 1, 1, 1, 2, 3)));
        assertThat(inSync()).isTrue();
        readiness.stopping();
        assertThat(inSync()).isFalse();
    }
}
