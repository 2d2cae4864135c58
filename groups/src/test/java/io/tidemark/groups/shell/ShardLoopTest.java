package io.tidemark.groups.shell;

import static io.tidemark.groups.GroupError.COORDINATOR_LOAD_IN_PROGRESS;
import static io.tidemark.groups.GroupError.COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.groups.GroupError.NONE;
import static io.tidemark.groups.GroupError.NOT_COORDINATOR;
import static io.tidemark.groups.shell.TestCoordinator.commitRequest;
import static io.tidemark.groups.shell.TestCoordinator.errors;
import static io.tidemark.groups.shell.TestCoordinator.joinRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Describe;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.groups.Response.Done;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.Listed;
import io.tidemark.groups.Response.Listing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShardLoopTest {
    private final TestCoordinator broker = new TestCoordinator(16 << 20);

    @Test
    void shouldPlaceGroupsAsKafkaDoes() {
        assertThat(Stream.of("", "g", "my-group", "polygenelubricants").map(group -> ShardLoop.partitionOf(group, 50)))
                .containsExactly(0, 3, 12, 0);
    }

    @Test
    void shouldRespondAfterTheCommitAndShareTheNextBatch() {
        broker.commit("quiet", 1);
        broker.log.isHolding = true;
        List<Response> first = broker.commit("a", 1);
        List<List<Response>> later =
                List.of(broker.commit("a", 2), broker.commit("b", 3), broker.send(t -> new Describe(t, "b")));
        assertThat(first).isEmpty();
        assertThat(broker.log.inFlight).hasSize(1);
        assertThat(errors(broker.send(t -> new Describe(t, "quiet"))))
                .as("another group does not wait")
                .containsExactly(NONE);

        broker.finishWrite(true);
        assertThat(errors(first)).containsExactly(NONE);
        assertThat(later).allMatch(List::isEmpty);

        broker.finishWrite(true);
        assertThat(later).allMatch(responses -> errors(responses).equals(List.of(NONE)));
        assertThat(broker.log.inFlight).isEmpty();
        assertThat(broker.registry
                        .get("tidemark.group.offset.commits")
                        .counter()
                        .count())
                .isEqualTo(4);
    }

    @Test
    void shouldHoldFetchesForOneWriteThatBeginsAfterThem() {
        broker.log.isHolding = true;
        broker.commit("other", 1);
        List<List<Response>> fetches = List.of(broker.fetch("a"), broker.fetch("b"));

        broker.finishWrite(true);
        assertThat(fetches).allMatch(List::isEmpty);

        broker.finishWrite(true);
        assertThat(fetches).containsOnly(List.of(new Fetched(new TreeMap<>())));
        assertThat(broker.log.inFlight).isEmpty();
    }

    @Test
    void shouldDropWhatFollowsAFailedWriteAndLoadAgain() {
        broker.commit("a", 1);
        List<Response> join = broker.send(t -> joinRequest(t, "classic"));
        broker.log.isHolding = true;
        List<List<Response>> waiting = List.of(join, broker.commit("a", 2), broker.commit("a", 3), broker.fetch("a"));

        broker.finishWrite(false);
        assertThat(waiting).allMatch(responses -> errors(responses).equals(List.of(NOT_COORDINATOR)));
        assertThat(broker.fetch("a")).as("waits for the load").isEmpty();

        broker.log.isHolding = false;
        broker.finishWrite(true);
        assertThat(broker.offsets("a")).containsExactly(1L);
    }

    @Test
    void shouldTimeOutResponsesWhileTheWriteWaitsOn() {
        broker.log.isHolding = true;
        List<Response> commit = broker.commit("a", 1);
        broker.loops.advance(TestCoordinator.TIMEOUT.minusMillis(1));
        assertThat(commit).isEmpty();

        broker.loops.advance(Duration.ofMillis(1));
        assertThat(errors(commit)).containsExactly(COORDINATOR_NOT_AVAILABLE);
        assertThat(errors(broker.send(t -> new Describe(t, "a")))).containsExactly(COORDINATOR_NOT_AVAILABLE);

        broker.log.isHolding = false;
        broker.finishWrite(true);
        assertThat(broker.offsets("a")).containsExactly(1L);
        assertThat(commit).hasSize(1);
    }

    /** KAFKA-20634: whatever is reported of a write after its term has ended, it is no success. */
    @Test
    void shouldNotAcknowledgeAWriteOfAnEndedTerm() {
        MemoryLog old = broker.log;
        old.isHolding = true;
        List<Response> commit = broker.commit("a", 1);

        broker.elect();
        old.inFlight.remove(0).accept(true);
        broker.loops.runAll();

        assertThat(errors(commit)).containsExactly(NOT_COORDINATOR);
    }

    /** KAFKA-4362. */
    @Test
    void shouldStopCoordinatingWhenThePartitionMovesAway() {
        List<Response> join = broker.send(t -> joinRequest(t, "a"));

        broker.coordinator.update(TestCoordinator.TOPICS, 1, new TreeMap<>());

        assertThat(errors(broker.commit("a", 1))).containsExactly(NOT_COORDINATOR);
        assertThat(errors(join)).containsExactly(NOT_COORDINATOR);
        assertThat(broker.gauge("tidemark.group.memory.bytes")).isZero();
    }

    @Test
    void shouldNoticeAStepDownWithoutAPush() {
        broker.commit("a", 1);
        broker.log.isLeader = false;
        assertThat(errors(broker.send(t -> new Describe(t, "a")))).containsExactly(NOT_COORDINATOR);
    }

    @Test
    void shouldRemoveANewMemberWhoseJoinIsCancelled() {
        List<Response> join = new ArrayList<>();
        broker.coordinator
                .submit(joinRequest(broker.coordinator.newToken(), "a"), join::add)
                .cancel();
        broker.loops.runAll();

        assertThat(join).hasSize(1);
        assertThat(broker.gauge("tidemark.groups", "state", "empty")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"uniform", "range"})
    void shouldShareATopicKeepItThroughAFailoverAndExpireSilentMembers(String assignor) {
        SortedMap<String, Assigned> members = new TreeMap<>();
        for (int round = 0; round < 4; round++) {
            for (String id : List.of("a", "b", "c", "d")) {
                Assigned last = members.getOrDefault(id, new Assigned(id, 0, 0, 0, new TreeSet<>()));
                members.put(id, (Assigned) broker.heartbeat("g", id, last.epoch(), assignor, last.assignment())
                        .get(0));
                assertThat(new HashSet<>(members.values().stream()
                                .flatMap(m -> m.assignment().stream())
                                .toList()))
                        .hasSize(members.values().stream()
                                .mapToInt(m -> m.assignment().size())
                                .sum());
            }
        }
        assertThat(members.values()).allMatch(member -> member.assignment().size() == 250);
        List<Response> stable = broker.send(t -> new Describe(t, "g"));
        assertThat(((ConsumerDescription) stable.get(0)).head().assignor()).isEqualTo(assignor);

        broker.elect();
        assertThat(broker.gauge("tidemark.groups", "state", "stable")).isEqualTo(1);
        assertThat(broker.send(t -> new Describe(t, "g"))).isEqualTo(stable);
        assertThat(broker.registry.get("tidemark.group.rebalances").counter().count())
                .isEqualTo(4);

        broker.loops.advance(Duration.ofSeconds(10));
        assertThat(broker.gauge("tidemark.groups", "state", "empty")).isEqualTo(1);
    }

    @Test
    void shouldListSurveyAndDeleteAcrossShards() {
        MemoryLog second = new MemoryLog(new TreeMap<>());
        second.isHolding = true;
        broker.coordinator.update(TestCoordinator.TOPICS, 2, new TreeMap<>(Map.of(0, broker.log, 1, second)));
        List<Response> responses = new ArrayList<>();
        broker.coordinator.list(responses::add);
        broker.commit("b", 1);
        broker.loops.advance(TestCoordinator.TIMEOUT);
        assertThat(errors(responses)).containsExactly(COORDINATOR_LOAD_IN_PROGRESS);

        second.isHolding = false;
        second.inFlight.remove(0).accept(true);
        broker.loops.runAll();
        broker.commit("a", 1);
        broker.commit("c", 1);
        broker.coordinator.delete("c", responses::add);
        broker.coordinator.list(responses::add);
        List<String> surveyed = new ArrayList<>();
        broker.coordinator.survey(groups -> surveyed.addAll(groups.keySet()));
        broker.loops.runAll();

        assertThat(responses.get(1)).isEqualTo(new Done());
        assertThat(((Listed) responses.get(2)).groups())
                .extracting(Listing::group)
                .containsExactly("a", "b");
        assertThat(surveyed).containsExactly("a", "b");
    }

    @Test
    void shouldRefuseWritesButNotHeartbeatsWhileTheBacklogIsFull() {
        broker.log.isHolding = true;
        List<List<Response>> commits = IntStream.range(0, 11)
                .mapToObj(i -> broker.send(t -> commitRequest(t, "a", 100, i, 4096)))
                .toList();

        assertThat(commits.subList(0, 10)).as("4 MiB may wait").allMatch(List::isEmpty);
        assertThat(errors(commits.get(10))).containsExactly(COORDINATOR_NOT_AVAILABLE);
        assertThat(broker.refusals).containsExactly("group_write_bytes");
        assertThat(errors(broker.send(t -> new GroupEvent.Heartbeat(t, "b", GroupEvent.Identity.NONE, 1))))
                .containsExactly(GroupError.UNKNOWN_MEMBER_ID);

        broker.log.isHolding = false;
        broker.finishWrite(true);
        assertThat(broker.offsets("a")).containsOnly(9L);
        assertThat(broker.log.batches.values()).allMatch(batch -> batch.limit() <= 1 << 20);
    }

    @Test
    void shouldRefuseADecisionThatExceedsTheTopicsBatchLimit() {
        broker.log.maxBatchBytes = 100_000;
        assertThat(errors(broker.send(t -> commitRequest(t, "a", 100, 1, 4096))))
                .containsExactly(NOT_COORDINATOR);
        assertThat(errors(broker.send(t -> commitRequest(t, "a", 100, 1, 4096))))
                .containsExactly(GroupError.INVALID_COMMIT_OFFSET_SIZE);
    }

    @Test
    void shouldBoundOpenRequestsAndFailThemAtTheClose() {
        List<Response> responses = new ArrayList<>();
        for (int i = 0; i <= ShellContext.MAX_OPEN_REQUESTS; i++) {
            broker.coordinator.submit(new Describe(broker.coordinator.newToken(), "a"), responses::add);
        }
        assertThat(errors(responses)).containsExactly(COORDINATOR_NOT_AVAILABLE);

        broker.coordinator.close();
        assertThat(Collections.frequency(errors(responses), NOT_COORDINATOR)).isEqualTo(ShellContext.MAX_OPEN_REQUESTS);
        assertThat(errors(broker.commit("a", 1))).containsExactly(NOT_COORDINATOR);
    }

    @Test
    void shouldServeOthersWhenACallbackThrows() {
        broker.coordinator.submit(commitRequest(broker.coordinator.newToken(), "a", 1, 1, 0), response -> {
            throw new IllegalStateException("from the test");
        });

        assertThat(broker.offsets("a")).containsExactly(1L);
        assertThat(broker.failures).hasSize(1);
    }

    @Test
    void shouldShareTheMemoryLimitAmongShards() {
        broker.coordinator.update(
                TestCoordinator.TOPICS, 2, new TreeMap<>(Map.of(0, broker.log, 1, new MemoryLog(new TreeMap<>()))));
        broker.loops.runAll();

        assertThat(errors(broker.send(t -> commitRequest(t, "a", 1_000, 1, 4096))))
                .containsExactly(NONE);
        assertThat(errors(broker.send(t -> commitRequest(t, "b", 1_000, 1, 4096))))
                .containsExactly(GroupError.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(broker.refusals).containsExactly("group_memory_bytes");
    }
}
