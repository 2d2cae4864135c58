package io.tidemark.mirror.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.GroupCopy;
import io.tidemark.model.internal.GroupCopy.Intent;
import io.tidemark.model.internal.GroupCopy.Position;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MoveOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupCopierTest implements LocalGroups {
    private static final String LINK = "old";
    private static final TopicId ID = new TopicId(1, 1);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final ManualClock clock = new ManualClock();
    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(clock));
    private final GroupSource source = new GroupSource();
    private final LinkProblems problems = new LinkProblems();
    private final GroupCopier copier = new GroupCopier(new GroupEnvironment(
            source,
            this,
            problems,
            new MirrorSettings(1, 1, 1, MirrorSettings.Times.DEFAULTS),
            clock,
            loops,
            SafetyRules.ALL));

    private final SortedMap<String, MirrorLink> links = new TreeMap<>();
    private final SortedMap<String, TopicState> topics = new TreeMap<>();
    private final SortedMap<String, Position> stored = new TreeMap<>();
    private final SortedSet<String> moved = new TreeSet<>();
    private final SortedSet<String> joining = new TreeSet<>();
    private final SortedSet<String> queues = new TreeSet<>();
    private long end = 100;
    private int failingStores;
    private boolean onlyCommits;

    @BeforeEach
    void createLink() {
        link(false);
        mirror(Mode.COPYING, 10);
        copier.onLinks();
    }

    private void link(boolean isPaused) {
        MirrorLink.Scope scope = new MirrorLink.Scope(
                List.of("orders.*"), List.of(), List.of("g.*"), true, new TreeMap<>(), 0, new TreeMap<>());
        links.put(LINK, new MirrorLink(LINK, "source", scope, 0, isPaused));
    }

    private void mirror(Mode mode, int epoch) {
        PartitionState state = new PartitionState(
                        ID, ORDERS, 1, epoch, 0, List.of(1), List.of(), List.of(), 1, 1, Movement.NONE)
                .withMirror(new MirrorState(mode, LINK, new UUID(7, 7), 0, -1, epoch, 0, -1, ""));
        topics.put("orders", new TopicState("orders", ID, new TreeMap<>(), new TreeMap<>(Map.of(0, state))));
    }

    @Override
    public SortedMap<String, MirrorLink> links() {
        return links;
    }

    @Override
    public SortedMap<String, TopicState> topics() {
        return topics;
    }

    @Override
    public boolean coordinates(String group) {
        return !group.equals("g-elsewhere");
    }

    @Override
    public void copiedEnds(
            SortedMap<TopicPartition, TopicId> partitions, Consumer<SortedMap<TopicPartition, Long>> callback) {
        callback.accept(new TreeMap<>(end < 0 || !partitions.containsKey(ORDERS) ? Map.of() : Map.of(ORDERS, end)));
    }

    @Override
    public void store(GroupCopy copy, Consumer<GroupCopy.Result> callback) {
        if (failingStores-- > 0) {
            callback.accept(new GroupCopy.Failed("this broker does not coordinate the group"));
            return;
        }
        if (moved.contains(copy.group())) {
            callback.accept(new GroupCopy.HasMoved());
            return;
        }
        copy.deleted().forEach(partition -> stored.remove(copy.group()));
        copy.offsets().values().forEach(position -> stored.put(copy.group(), position));
        if (copy.isQueue()) {
            queues.add(copy.group());
        }
        if (copy.intent() != Intent.FOLLOW) {
            moved.add(copy.group());
            joining.remove(copy.group());
        }
        callback.accept(new GroupCopy.Stored(0, 0));
    }

    @Override
    public void copied(
            String link, Optional<String> only, Consumer<SortedMap<String, SortedSet<TopicPartition>>> callback) {
        SortedMap<String, SortedSet<TopicPartition>> copied = new TreeMap<>();
        stored.keySet().stream()
                .filter(group -> !moved.contains(group) && only.orElse(group).equals(group))
                .forEach(group -> copied.put(group, new TreeSet<>(List.of(ORDERS))));
        callback.accept(copied);
    }

    @Override
    public void waiting(Consumer<List<GroupCopy.Waiting>> callback) {
        callback.accept(joining.stream()
                .map(group -> new GroupCopy.Waiting(LINK, group, stored.containsKey(group), onlyCommits))
                .toList());
    }

    private GroupSource.Group commit(String group, long offset) {
        source.group(group).offsets.put(ORDERS, offset);
        return source.group(group);
    }

    private void pass(double seconds) {
        loops.advance(Duration.ofMillis((long) (seconds * 1_000)));
    }

    private String reported() {
        return String.join(
                "\n",
                problems.all().stream()
                        .map(each -> each.subject() + ": " + each.message())
                        .toList());
    }

    private MoveOutcome order(String group, boolean isForced, boolean isDryRun) {
        List<MoveOutcome> outcomes = new ArrayList<>();
        copier.move(new GroupCopier.Order(LINK, group, isForced, isDryRun), outcomes::add);
        pass(5);
        assertThat(outcomes).hasSize(1);
        return outcomes.get(0);
    }

    private static String notReached(long offset) {
        return "the mirror orders-0 has not reached the offset " + offset
                + "; if its lag is 0, the source has not either, and only mirror move-group --force moves the group, to the end";
    }

    private static Position at(long offset, int epoch) {
        return new Position(ID, offset, epoch, "m");
    }

    // redpanda#27487, KAFKA-12468
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCopyItsGroupsAndLowerWhatIsAboveTheHighWatermark(boolean isOld) {
        source.isOld = isOld;
        commit("g1", 100).state = "Stable";
        commit("g2", 101);
        commit("g-none", -1);
        commit("g-elsewhere", 5);
        commit("unmatched", 5);
        pass(1);
        assertThat(stored).isEqualTo(Map.of("g1", at(100, 3), "g2", at(100, -1)));

        end = 200;
        pass(5);
        assertThat(stored.get("g2")).isEqualTo(at(101, 3));
        assertThat(moved).isEmpty();
        assertThat(reported()).isEmpty();
    }

    @Test
    void shouldMoveAGroupThatOnlyCommitsOnceItsOffsetsHaveStoodStillAtTheSource() {
        onlyCommits = true;
        joining.add("g");
        for (long offset = 1; offset <= 3; offset++) {
            commit("g", offset);
            pass(25);
        }
        assertThat(moved).isEmpty();
        assertThat(reported()).contains("its commits are refused", "for 30 s");

        pass(10);
        assertThat(moved).containsExactly("g");
        assertThat(stored.get("g")).isEqualTo(at(3, 3));
    }

    private GroupSource.Group queue(String name, long start) {
        source.group(name).type = "share";
        return commit(name, start);
    }

    @Test
    void shouldCopyAQueueBesideOtherGroupsAndMoveItOnceItIsEmpty() {
        commit("g-readers", 7);
        queue("g-deleted", 1);
        queue("g", 50).state = "Stable";
        joining.add("g");
        pass(2);
        assertThat(queues).containsExactly("g", "g-deleted");
        assertThat(reported()).isEqualTo("g: its consumers wait to join, because it still has members at the source");

        source.groups.remove("g-deleted");
        queue("g", 60).state = "Empty";
        pass(5);
        assertThat(moved).containsExactly("g");
        assertThat(stored).isEqualTo(Map.of("g", new Position(ID, 60, -1, ""), "g-readers", at(7, 3)));

        for (long start : new long[] {-1, 60}) {
            queue("g", start);
            pass(5);
            assertThat(reported()).isEmpty();
        }
        source.group("g").state = "Stable";
        pass(5);
        assertThat(reported()).contains("has members at the source too");
    }

    @ParameterizedTest
    @ValueSource(strings = {"members", "group", "partition"})
    void shouldNeitherMoveNorDeleteAQueueOfWhichTheSourceGivesAnError(String about) {
        queue("g", 50);
        pass(1);
        switch (about) {
            case "members" -> source.queueError = KafkaError.COORDINATOR_NOT_AVAILABLE;
            case "group" -> source.startsError = KafkaError.COORDINATOR_NOT_AVAILABLE;
            default -> source.startError = KafkaError.COORDINATOR_NOT_AVAILABLE;
        }
        joining.add("g");
        pass(12);

        assertThat(moved).isEmpty();
        assertThat(stored).containsKey("g");
        assertThat(reported()).contains("wait to join", "COORDINATOR_NOT_AVAILABLE");
    }

    @Test
    void shouldAdmitNewGroupsButNoQueueOfASourceThatHasSwitchedQueuesOff() {
        queue("g", 50);
        source.queueError = KafkaError.UNSUPPORTED_VERSION;
        source.startsError = KafkaError.UNSUPPORTED_VERSION;
        joining.addAll(List.of("g", "g-new"));
        pass(5);
        assertThat(moved).containsExactly("g-new");
    }

    @Test
    void shouldNeedForceForAQueueWithoutAStartOffsetUnlessThePartitionIsEmpty() {
        queue("g", -1);
        pass(1);
        assertThat(reported()).startsWith("g: the source has no start offset of the queue in orders-0");
        assertNeedsForce("g", 1, reported().substring("g: ".length()));
        assertThat(stored.get("g").offset()).isEqualTo(GroupCopy.UNKNOWN_START);

        end = 0;
        queue("g-idle", -1);
        assertThat(order("g-idle", false, false)).isEqualTo(new MoveOutcome(MoveOutcome.Kind.MOVED, 1, ""));
    }

    // KAFKA-12635
    @Test
    void shouldLowerAnOffsetOfAnEmptyMirrorAndCopyNoneWithoutALeader() {
        commit("g", 50);
        end = -1;
        pass(1);
        assertThat(stored).isEmpty();
        end = 0;
        pass(5);
        assertThat(stored.get("g")).isEqualTo(at(0, -1));
    }

    // KAFKA-10048: MirrorMaker 2 left out offsets of 0. After a failover the consumer had none, began at the end, and
    // missed the records that had come meanwhile.
    // Fails if: an offset of 0 counts as none
    @Test
    void shouldCopyAnOffsetOfZeroAndKeepItThroughAFailover() {
        commit("g", 0);
        end = 0;
        pass(1);
        assertThat(stored).isEqualTo(Map.of("g", at(0, GroupSource.EPOCH)));

        end = 100;
        pass(5);
        mirror(Mode.FAILED_OVER, 11);
        pass(5);
        assertThat(stored).isEqualTo(Map.of("g", at(0, GroupSource.EPOCH)));
    }

    // KAFKA-19107: a group that was deleted in order to read all again resumed from its copied offsets.
    @Test
    void shouldDeleteTheOffsetsAndGroupsThatTheSourceHasDeleted() {
        List.of("g-kept", "g-deleted", "g-cleared").forEach(group -> commit(group, 9));
        pass(1);
        source.groups.remove("g-deleted");
        source.group("g-cleared").offsets.clear();
        pass(5);

        assertThat(stored).containsOnlyKeys("g-kept");
    }

    @Test
    void shouldMoveAGroupWithoutTheOffsetsThatWereDeletedSinceTheLastRound() {
        commit("g", 9);
        pass(1);
        source.groups.remove("g");
        joining.add("g");
        pass(1);

        assertThat(moved).containsExactly("g");
        assertThat(stored).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"promoted", "stopped", "created anew", "denied", "only unlisted"})
    void shouldKeepAnOffsetThatIsMissingForAnotherReason(String reason) {
        commit("g", 9);
        pass(1);
        GroupSource.Group group = source.groups.remove("g");
        switch (reason) {
            case "promoted" -> mirror(Mode.PROMOTED, 11);
            case "stopped" -> mirror(Mode.STOPPED, 11);
            case "created anew" -> source.topicId = new UUID(8, 8);
            case "denied" ->
                source.tamper = response -> response instanceof OffsetFetchMessages.Response
                        ? new OffsetFetchMessages.Response(List.of(new OffsetFetchMessages.GroupResult(
                                "g", List.of(), KafkaError.GROUP_AUTHORIZATION_FAILED)))
                        : response;
            default -> {
                source.groups.put("g", group);
                source.tamper = response -> response instanceof ListGroupsMessages.Response
                        ? new ListGroupsMessages.Response(KafkaError.NONE, List.of())
                        : response;
            }
        }
        joining.add("g");
        pass(11);

        assertThat(stored).isEqualTo(Map.of("g", at(9, GroupSource.EPOCH)));
    }

    @Test
    void shouldReportAGroupThatTheSourceNoLongerShowsToTheLink() {
        commit("g", 9);
        pass(1);
        source.groups.remove("g");
        source.tamper = response -> response instanceof FindCoordinatorMessages.Response
                ? new FindCoordinatorMessages.Response(List.of(new FindCoordinatorMessages.Coordinator(
                        "", -1, "", -1, KafkaError.GROUP_AUTHORIZATION_FAILED, null)))
                : response;
        pass(5);

        assertThat(stored).containsOnlyKeys("g");
        assertThat(reported()).startsWith("g: cannot learn whether the source has deleted its offsets: ");

        source.tamper = response -> response;
        pass(5);

        assertThat(stored).isEmpty();
        assertThat(reported()).isEmpty();
    }

    // KIP-1279
    @Test
    void shouldDropAnEpochThatIsNotBelowTheLeaders() {
        mirror(Mode.COPYING, GroupSource.EPOCH);
        commit("g", 50);
        pass(1);
        assertThat(stored.get("g")).isEqualTo(at(50, -1));
    }

    @Test
    void shouldAskForThousandsOfGroupsInFewRequests() {
        for (int i = 0; i < 3_200; i++) {
            commit("g" + i, i % 100);
        }
        pass(1);
        assertThat(stored).hasSize(3_200);
        assertThat(source.requests).isLessThan(210);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer", "streams", "2.4"})
    void shouldMoveAJoiningGroupOnceItIsEmptyAtTheSourceAndTheMirrorHasItsOffsets(String type) {
        source.isOld = type.equals("2.4");
        GroupSource.Group group = commit("g", 50);
        group.type = source.isOld ? "classic" : type;
        group.state = "Stable";
        joining.add("g");
        pass(6);
        assertThat(reported()).isEqualTo("g: its consumers wait to join, because it still has members at the source");

        commit("g", 120).state = "Empty";
        pass(1.5);
        assertThat(reported()).endsWith(notReached(120));
        assertThat(moved).isEmpty();

        end = 120;
        pass(1.5);
        assertThat(moved).containsExactly("g");
        assertThat(stored.get("g")).isEqualTo(at(120, 3));
        pass(6);
        assertThat(reported()).isEmpty();
    }

    @Test
    void shouldMoveWithinASecondIfNothingIsInTheWay() {
        pass(1);
        commit("g", 50);
        joining.addAll(List.of("g", "g-new"));
        pass(0.75);
        assertThat(moved).containsExactly("g", "g-new");
        assertThat(stored).isEqualTo(Map.of("g", at(50, 3)));
    }

    @Test
    void shouldNotMoveOnOneLook() {
        pass(1);
        commit("g", 50);
        joining.add("g");
        pass(0.25);
        commit("g", 60);
        pass(0.5);
        assertThat(moved).isEmpty();
        pass(1);
        assertThat(moved).containsExactly("g");
        assertThat(stored.get("g")).isEqualTo(at(60, 3));
    }

    @Test
    void shouldGiveEveryWaitingGroupItsTurn() {
        for (int i = 0; i < 10 * Moves.MAX_LOOKS; i++) {
            commit("g" + i, 5).state = "Stable";
            joining.add("g" + i);
        }
        joining.add("gz");
        pass(1);
        assertThat(moved).containsExactly("gz");
    }

    @Test
    void shouldSayWhyAGroupWaits() {
        GroupSource.Group group = commit("g", 50);
        joining.add("g");
        assertWaits(() -> group.isUnstable = true, "an open transaction at the source has an offset of orders-0");
        group.isUnstable = false;
        assertWaits(() -> link(true), "the link is paused");
        link(false);
        assertWaits(() -> mirror(Mode.STOPPED, 10), "the mirror orders-0 is stopped");
        mirror(Mode.COPYING, 10);
        MirrorLink invalid = new MirrorLink(LINK, "source", MirrorLink.Scope.of("("), 0, false);
        assertWaits(() -> links.put(LINK, invalid), "the link is paused");
        link(false);
        assertWaits(() -> source.isDown = true, "it is down");
        source.isDown = false;
        assertWaits(() -> group.offsets.put(new TopicPartition("orders", 1), 1L), "orders-1 is not mirrored yet");
        group.offsets.remove(new TopicPartition("orders", 1));
        assertWaits(() -> group.offsets.put(new TopicPartition("orders2", 0), 1L), "orders2-0 is not mirrored yet");

        links.clear();
        pass(1);
        assertThat(reported()).isEmpty();
    }

    private void assertWaits(Runnable cause, String reason) {
        cause.run();
        pass(70);
        assertThat(moved).isEmpty();
        assertThat(reported()).contains("g: its consumers wait to join, because " + reason);
    }

    @Test
    void shouldNotCopyTheOffsetsOfANamesakeOrOfAFailedOverTopic() {
        commit("g", 50);
        pass(1);
        commit("g", 2);
        source.topicId = new UUID(8, 8);
        pass(5);
        source.topicId = new UUID(7, 7);
        mirror(Mode.FAILED_OVER, 10);
        pass(5);
        assertThat(stored.get("g")).isEqualTo(at(50, 3));
    }

    @Test
    void shouldNotWaitForWhatTheSourceTookAfterAPromotion() {
        mirror(Mode.PROMOTED, 10);
        commit("g", 120);
        joining.add("g");
        pass(1);
        assertThat(moved).containsExactly("g");
        assertThat(stored.get("g")).isEqualTo(at(100, -1));
    }

    @Test
    void shouldAdmitOnlyNewGroupsOnceTheSourceOfPromotedTopicsIsGone() {
        mirror(Mode.PROMOTED, 10);
        commit("g", 50);
        pass(1);
        source.isDown = true;
        joining.addAll(List.of("g", "g-new"));
        pass(55);
        assertThat(moved).isEmpty();
        pass(15);
        assertThat(moved).containsExactly("g-new");
    }

    @Test
    void shouldReportTopicsThatAreNotMirrored() {
        commit("g", 50).offsets.put(new TopicPartition("payments", 0), 1L);
        source.group("g-unrelated").offsets.put(new TopicPartition("payments", 0), 1L);
        pass(1);
        assertThat(reported()).isEqualTo("g: it also reads topics that the link does not mirror: payments");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAMovedGroupThatIsStillUsedAtTheSource(boolean isOld) {
        source.isOld = isOld;
        commit("g", 50).offsets.put(new TopicPartition("payments", 0), 1L);
        joining.add("g");
        pass(2);
        source.group("g").offsets.put(new TopicPartition("payments", 0), 2L);
        pass(5);
        assertThat(reported()).as("a topic that the link does not copy").isEmpty();
        source.group("g").offsets.remove(ORDERS);
        pass(5);
        assertThat(reported()).isEmpty();

        commit("g", 51).state = "Stable";
        pass(5);
        assertThat(reported()).contains("has members at the source too");
        source.group("g").state = "Empty";
        pass(500);
        assertThat(reported()).contains("has since committed offsets at the source");
        pass(120);
        assertThat(reported()).isEmpty();
        assertThat(stored.get("g")).isEqualTo(at(50, 3));
    }

    @Test
    void shouldStoreNothingOfAResponseThatMakesNoSense() {
        commit("g", 50);
        var result = new OffsetFetchMessages.PartitionResult(-1, 5, 0, null, KafkaError.NONE);
        var topic = new OffsetFetchMessages.TopicResult("orders", source.topicId, List.of(result));
        for (List<OffsetFetchMessages.GroupResult> groups : List.of(
                List.<OffsetFetchMessages.GroupResult>of(),
                List.of(new OffsetFetchMessages.GroupResult("other", List.of(), KafkaError.NONE)),
                List.of(new OffsetFetchMessages.GroupResult("g", List.of(topic), KafkaError.NONE)))) {
            source.tamper = response -> response instanceof OffsetFetchMessages.Response
                    ? new OffsetFetchMessages.Response(groups)
                    : response;
            pass(5);
            assertThat(stored).isEmpty();
            assertThat(reported()).contains("offsets are not copied: the source");
        }
    }

    @Test
    void shouldMoveAtAnOperatorsOrder() {
        commit("g", 50);
        assertThat(order("g", false, true)).isEqualTo(new MoveOutcome(MoveOutcome.Kind.MOVED, 1, ""));
        assertThat(moved).isEmpty();
        assertThat(order("g", false, false)).isEqualTo(new MoveOutcome(MoveOutcome.Kind.MOVED, 1, ""));
        assertThat(moved).containsExactly("g");
        assertThat(order("g", false, false).kind()).isEqualTo(MoveOutcome.Kind.HAD_MOVED);
    }

    @Test
    void shouldWaitForAWhileUntilThisBrokerCoordinatesTheGroupOfAnOrder() {
        commit("g", 50);
        failingStores = Integer.MAX_VALUE;
        assertThat(order("g", false, false))
                .isEqualTo(MoveOutcome.refused("this broker does not coordinate the group"));

        failingStores = 5;
        assertThat(order("g", false, false)).isEqualTo(new MoveOutcome(MoveOutcome.Kind.MOVED, 1, ""));
    }

    @Test
    void shouldNeedForceForAnOrderThatMayLoseOrRepeat() {
        commit("g-active", 50).state = "Stable";
        commit("g-ahead", 150);
        commit("g-silent", 50);
        assertNeedsForce("g-active", 1, "it still has members at the source");
        assertNeedsForce("g-ahead", 1, notReached(150));
        assertNeedsForce("g-typo", 0, "it has no offsets of the link's topics at the source");
        source.isDown = true;
        assertNeedsForce("g-down", 0, "it is down");
        source.isDown = false;
        source.isSilent = true;
        assertNeedsForce("g-silent", 0, "the source does not respond in time");
        assertThat(stored.get("g-ahead")).isEqualTo(at(100, -1));
    }

    private void assertNeedsForce(String group, int offsets, String reason) {
        assertThat(order(group, false, false)).isEqualTo(MoveOutcome.refused(reason));
        assertThat(order(group, true, true)).isEqualTo(new MoveOutcome(MoveOutcome.Kind.MOVED, offsets, reason));
        assertThat(moved).doesNotContain(group);
        assertThat(order(group, true, false)).isEqualTo(new MoveOutcome(MoveOutcome.Kind.MOVED, offsets, reason));
        assertThat(moved).contains(group);
    }
}
