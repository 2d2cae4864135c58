package io.tidemark.groups;

import static io.tidemark.groups.TestShard.GROUP;
import static io.tidemark.groups.TestShard.error;
import static io.tidemark.groups.TestShard.heartbeatRequest;
import static io.tidemark.groups.TestShard.id;
import static io.tidemark.groups.TestShard.joinRequest;
import static io.tidemark.groups.TestShard.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.DeleteGroups;
import io.tidemark.groups.GroupEvent.Identity;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class MemoryLimitTest {
    private static final int LIMIT = 1 << 20;

    private final TestShard shard = new TestShard();

    @Test
    void shouldRefuseNewGroupsFirstAndNeverWhatDoesNotGrow() {
        shard.send(t -> heartbeatRequest(t, GROUP, id("a"), 0, orders()));
        shard.heapBytesElsewhere = LIMIT / 4 * 3;
        assertThat(shard.commit("new", Identity.NONE, -1, 0, 1)).isEqualTo(GroupError.POLICY_VIOLATION);
        assertThat(shard.commit(GROUP, id("a"), 1, 0, 1)).isEqualTo(GroupError.NONE);

        shard.heapBytesElsewhere = LIMIT;
        assertThat(shard.commit(GROUP, id("a"), 1, 1, 1)).isEqualTo(GroupError.POLICY_VIOLATION);
        assertThat(error(shard.send(t -> heartbeatRequest(t, GROUP, id("b"), 0, orders()))))
                .isEqualTo(GroupError.POLICY_VIOLATION);
        assertThat(shard.commit(GROUP, id("a"), 1, 0, 2)).isEqualTo(GroupError.NONE);
        assertThat(error(shard.send(t -> heartbeatRequest(t, GROUP, id("a"), -1, null))))
                .isEqualTo(GroupError.NONE);
    }

    @Test
    void shouldCountClassicMembersThatAreNotStoredYet() {
        Response last = null;
        int joins = 0;
        for (; last == null && joins < 100; joins++) {
            last = shard.send(t -> joinRequest(t, GROUP, Identity.NONE, "x".repeat(19_000), false));
        }

        assertThat(error(last)).isEqualTo(GroupError.POLICY_VIOLATION);
        assertThat(joins).isBetween(20, LIMIT / 19_000);
    }

    @Test
    void shouldReleasePendingIdsWithTheirGroup() {
        shard.send(t -> joinRequest(t, GROUP, Identity.NONE, "", true));
        shard.send(t -> heartbeatRequest(t, GROUP, id("a"), 0, orders()));
        shard.send(t -> joinRequest(t, "deleted", Identity.NONE, "", true));
        shard.send(t -> new DeleteGroups(t, new TreeSet<>(List.of("deleted"))));

        shard.advance(2 * TestShard.SESSION);

        assertThat(shard.log).isEmpty();
        assertThat(shard.shard.heapBytes()).isZero();
    }
}
