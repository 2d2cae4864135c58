package io.tidemark.groups;

import static io.tidemark.groups.TestShard.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.Response.ClassicDescription;
import io.tidemark.groups.Response.Joined;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeparturesTest {
    private final TestShard shard = new TestShard();
    private final ClassicClient first = new ClassicClient(shard);
    private final ClassicClient second = new ClassicClient(shard);

    @BeforeEach
    void startTwo() {
        first.join();
        second.join();
        shard.advance(TestShard.DELAY);
        first.takeJoin();
        second.takeJoin();
        first.sync(Map.of(first.id, ClassicClient.assignment(0), second.id, ClassicClient.assignment(1)));
        second.sync();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotWaitAfterAFailoverForAMemberThatHadGone(boolean expires) {
        if (expires) {
            shard.advance(TestShard.SESSION - 1);
            first.heartbeat();
            shard.advance(1);
        } else {
            leave(second);
        }

        shard.failOver();

        assertThat(first.heartbeat()).isEqualTo(GroupError.REBALANCE_IN_PROGRESS);
        assertThat(shard.commit(GROUP, first.identity(), first.generation, 0, 5))
                .isEqualTo(GroupError.NONE);
        assertThat(((Joined) first.join()).members()).hasSize(1);
    }

    @Test
    void shouldLoadAsEmptyIfOnlyANewMemberRemained() {
        new ClassicClient(shard).join();
        leave(first);
        leave(second);

        shard.failOver();

        assertThat(((ClassicDescription) shard.describe(GROUP)).state()).isEqualTo(GroupState.EMPTY);
    }

    @Test
    void shouldStoreNothingThatAnOlderCoordinatorWouldMisread() {
        shard.changeTopics(TestShard.topics(TestShard.ORDERS, 4).withFormat(3));

        leave(second);

        assertThat(shard.last.records()).isEmpty();
    }

    private void leave(ClassicClient member) {
        shard.send(token -> new Leave(token, GROUP, List.of(member.identity())));
    }
}
