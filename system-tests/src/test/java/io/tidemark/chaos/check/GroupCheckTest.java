package io.tidemark.chaos.check;

import static io.tidemark.chaos.model.GroupEvent.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Planted histories of one partition. Each begins with member a, which was delivered offsets 0 and 1 and has committed 1. */
final class GroupCheckTest {
    /** Compaction has removed offsets 3 and 4. Each record's value is its offset. */
    private static final GroupCheck.Log LOG =
            new GroupCheck.Log(new TopicPartition("t", 0), new TreeMap<>(Map.of(0L, 0L, 1L, 1L, 2L, 2L, 5L, 5L)));

    private final List<GroupEvent> events = new ArrayList<>();

    GroupCheckTest() {
        fetch(EventType.FETCHED, NONE);
        add("a", EventType.ASSIGNED, NONE);
        deliver("a", 0, 1);
        commit("a", 1, EventType.COMMIT_OK);
    }

    @Test
    void shouldPassAHistoryInWhichEverythingHappened() {
        List.of(EventType.STARTED, EventType.STALLED, EventType.FROZEN, EventType.KILLED)
                .forEach(type -> add("a", type, NONE));
        add("b", EventType.ASSIGNED, NONE);
        deliver("b", 1, 2, 5);
        commit("b", 6, EventType.COMMIT_OK);
        add("b", EventType.CLOSED, NONE);
        fetch(EventType.FETCHED_FINAL, 6);

        GroupCheck.Result result = GroupCheck.check("g", events, List.of(LOG), 1);

        assertThat(result.findings()).isEmpty();
        assertThat(result.shortfalls()).isEmpty();
        assertThat(result.totals().summary())
                .contains("1 killed", "1 rebalances", "5 deliveries", "2 commits acknowledged");
    }

    @Test
    void shouldNameWhatNeverHappened() {
        assertThat(String.join(
                        "\n", GroupCheck.check("g", events, List.of(LOG), 0).shortfalls()))
                .contains("closed", "killed", "stalled", "frozen", "rebalances", "coordinator faults", "final offsets");
    }

    @Test
    void shouldFindARecordThatWasNeverDelivered() {
        deliver("a", 2);
        fetch(EventType.FETCHED_FINAL, 1);
        assertThat(kinds()).containsExactly("group-undelivered");
    }

    @Test
    void shouldCountNeitherAnotherValueNorAnotherGroupAsADelivery() {
        deliver("a", 2);
        events.add(event("g", "a", EventType.DELIVERED, Map.of(), List.of(new Delivery(0, 5, 99))));
        events.add(event("other", "x", EventType.DELIVERED, Map.of(), List.of(new Delivery(0, 5, 5))));
        fetch(EventType.FETCHED_FINAL, 1);
        assertThat(kinds()).containsExactly("group-undelivered");
    }

    @Test
    void shouldFindAnOffsetThatDisappeared() {
        fetch(EventType.FETCHED, NONE);
        assertThat(kinds()).containsExactly("group-commit-lost");
    }

    @Test
    void shouldFindACommitThatIsLostAtTheEnd() {
        deliver("a", 2, 5);
        commit("a", 6, EventType.COMMIT_OK);
        fetch(EventType.FETCHED_FINAL, 1);
        assertThat(kinds()).containsExactly("group-commit-lost");
    }

    @Test
    void shouldAllowTheOldOffsetToAFetchThatOverlapsACommit() {
        add("", EventType.FETCH, NONE);
        commit("a", 2, EventType.COMMIT_OK);
        add("", EventType.FETCHED, 1);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void shouldAllowAnUnknownCommitUntilAnotherMemberCommits() {
        commit("a", 2, EventType.COMMIT_UNKNOWN);
        fetch(EventType.FETCHED, 1);
        deliver("a", 2);
        commit("a", 3, EventType.COMMIT_OK);
        fetch(EventType.FETCHED, 2);
        assertThat(kinds()).isEmpty();

        commit("b", 3, EventType.COMMIT_OK);
        fetch(EventType.FETCHED, 2);
        assertThat(kinds()).containsExactly("group-commit-lost");
    }

    @Test
    void shouldFindAnAcknowledgedCommitBeyondTheDeliveries() {
        commit("a", 3, EventType.COMMIT_OK);
        deliver("a", 2);
        assertThat(kinds()).containsExactly("group-commit-ahead");
    }

    @Test
    void shouldFindAFetchedOffsetBeyondTheDeliveries() {
        commit("a", 3, EventType.COMMIT_UNKNOWN);
        fetch(EventType.FETCHED, 3);
        assertThat(kinds()).containsExactly("group-commit-ahead");
    }

    @Test
    void shouldFindANewOwnerThatStartsTooEarly() {
        add("b", EventType.ASSIGNED, NONE);
        deliver("b", 0);
        assertThat(kinds()).containsExactly("group-wrong-start");
    }

    @Test
    void shouldFindANewOwnerThatStartsTooLate() {
        add("b", EventType.ASSIGNED, NONE);
        deliver("b", 2);
        assertThat(kinds()).containsExactly("group-wrong-start");
    }

    @Test
    void shouldAllowANewOwnerToSkipCompactedOffsets() {
        deliver("a", 2);
        commit("a", 3, EventType.COMMIT_OK);
        add("b", EventType.ASSIGNED, NONE);
        deliver("b", 5);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void shouldFindAMembersError() {
        add("a", EventType.ERROR, NONE);
        assertThat(kinds()).containsExactly("group-member-error");
    }

    private List<String> kinds() {
        return GroupCheck.check("g", events, List.of(LOG), 0).findings().stream()
                .filter(finding -> finding.illegal() > 0)
                .map(Finding::kind)
                .toList();
    }

    private void deliver(String member, long... offsets) {
        List<Delivery> records = LongStream.of(offsets)
                .mapToObj(offset -> new Delivery(0, offset, offset))
                .toList();
        events.add(event("g", member, EventType.DELIVERED, Map.of(), records));
    }

    private void commit(String member, long offset, EventType outcome) {
        add(member, EventType.COMMIT, offset);
        add(member, outcome, NONE);
    }

    private void fetch(EventType result, long offset) {
        add("", EventType.FETCH, NONE);
        add("", result, offset);
    }

    private void add(String member, EventType type, long offset) {
        events.add(event("g", member, type, Map.of(0, offset), List.of()));
    }

    private GroupEvent event(
            String group, String member, EventType type, Map<Integer, Long> offsets, List<Delivery> records) {
        return new GroupEvent(events.size(), group, member, type, offsets, records, "");
    }
}
