package io.tidemark.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.internal.Exclusion;
import io.tidemark.model.internal.FollowerTimings.Samples;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader, broker 1, and its slow follower, broker 3: the samples, and the exclusion from the in-sync set. */
final class SlowFollowerTest {
    private static final States LED = States.led(1, 5);
    private static final Follower FAST = new Follower(2, 102);
    private static final Follower SLOW = new Follower(3, 103);
    private static final Duration THRESHOLD = Duration.ofMillis(100);

    private Leader leader = leading(LED.at(1, 1, 2, 3));

    @ParameterizedTest
    @CsvSource({"2, 62, 0", "2, 102, 0", "2, 103, 1", "2, 5000, 1", "210, 400, 0", "210, 640, 1"})
    void shouldJudgeAFollowerByTheFirstOne(int firstMs, int secondMs, int late) {
        leader.appendTo(11);
        leader.pass(Duration.ofMillis(firstMs));
        leader.fetch(FAST, 11);
        leader.pass(Duration.ofMillis(secondMs - firstMs));
        leader.fetch(SLOW, 11);

        assertThat(leader.slow.take(THRESHOLD))
                .containsEntry(2, new Samples(1, 0))
                .containsEntry(3, new Samples(1 - late, late));
    }

    @Test
    void shouldKeepSamplingAnExcludedFollowerThatIsFarBehindButNoOtherReplicaThatCatchesUp() {
        leader.adopt(LED.at(2, 1, 2));
        assertThat(afterASecondWithoutTheSlowOne()).isEmpty();

        exclude("", "", "");

        assertThat(afterASecondWithoutTheSlowOne()).containsEntry(3, new Samples(0, 9));
    }

    // Fails if: FollowerProgress.holdsHighWatermark() is false for an excluded member
    @Test
    void shouldWaitForItUntilItsRemovalIsConfirmedAndThenNeitherWaitNorPropose() {
        assertThat(proposed(exclude("", "", ""))).containsExactly(1, 2);
        leader.appendTo(11);
        assertThat(leader.fetch(FAST, 11).highWatermark()).isEqualTo(10);

        assertThat(leader.adopt(LED.at(2, 1, 2)).highWatermark()).isEqualTo(11);
        assertThat(proposed(leader.fetch(SLOW, 11))).isEmpty();
        leader.appendTo(12);
        assertThat(leader.fetch(FAST, 12).highWatermark()).isEqualTo(12);
    }

    @Test
    void shouldKeepItWhereItIsNeeded() {
        for (PartitionState state : needing(1, 2, 3)) {
            leader = leading(state);
            assertThat(proposed(exclude("", "", ""))).as("%s", state).isEmpty();
        }
    }

    @Test
    void shouldProposeItAtOnceWhereItIsNeededAgain() {
        for (PartitionState state : needing(1, 2)) {
            leader = leading(LED.at(1, 1, 2, 3));
            removeSlowOne();

            assertThat(proposed(leader.adopt(state))).as("%s", state).contains(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"a, a, b, false", "a, b, c, true", "a, b, a, true", "a, a, a, true"})
    void shouldKeepItAsTheOnlyCopyInASecondRack(String first, String second, String third, boolean leaves) {
        assertThat(exclude(first, second, third).proposal() != null).isEqualTo(leaves);
    }

    @Test
    void shouldRemoveALaggingMemberInsteadOfTheSlowOne() {
        leader.pass(Duration.ofSeconds(31));
        leader.fetch(SLOW, 10);

        assertThat(proposed(exclude("", "", ""))).containsExactly(1, 3);
        assertThat(proposed(leader.adopt(LED.at(2, 1, 3)))).isEmpty();
    }

    // The exclusion also ends when the slow broker falls silent.
    @Test
    void shouldNotWaitForItAfterTheExclusionUntilItFetchesAgain() {
        removeSlowOne();
        leader.fetch(SLOW, 10);
        leader.appendTo(11);
        leader.fetch(FAST, 11);

        leader.slow.exclude(Exclusion.NONE);
        assertThat(proposed(leader.check())).isEmpty();
        leader.appendTo(12);

        assertThat(leader.fetch(FAST, 12).highWatermark()).isEqualTo(12);
        assertThat(proposed(leader.fetch(SLOW, 12))).containsExactly(1, 2, 3);
    }

    @Test
    void shouldRepeatARefusedRemovalOnlyAtTheNextCheck() {
        exclude("", "", "");

        assertThat(proposed(leader.adopt(LED.at(2, 1, 2, 3)))).isEmpty();
        assertThat(proposed(leader.fetch(FAST, 10))).isEmpty();
        assertThat(proposed(leader.check())).containsExactly(1, 2);
    }

    /** With min ISR 3, with a move, and without broker 2. */
    private static List<PartitionState> needing(Integer... isr) {
        return List.of(
                LED.minIsr(3).at(3, isr),
                LED.at(3, isr).withAssignment(List.of(1, 2, 3, 4), new Movement(List.of(4), List.of(2), 0, List.of())),
                LED.at(3, Stream.of(isr).filter(id -> id != 2).toArray(Integer[]::new)));
    }

    private static Leader leading(PartitionState state) {
        Leader made = new Leader(state, 10, 10);
        Stream.of(FAST, SLOW).filter(each -> state.inIsr(each.brokerId())).forEach(each -> made.fetch(each, 10));
        assertThat(made.slow.take(THRESHOLD)).isEmpty();
        made.pass(THRESHOLD);
        return made;
    }

    private SortedMap<Integer, Samples> afterASecondWithoutTheSlowOne() {
        for (int ms = 0; ms < 1_000; ms++) {
            leader.appendTo(leader.endOffset + 1);
            leader.pass(Duration.ofMillis(1));
            leader.fetch(FAST, leader.endOffset);
        }
        return leader.slow.take(THRESHOLD);
    }

    private void removeSlowOne() {
        exclude("", "", "");
        leader.adopt(LED.at(2, 1, 2));
    }

    private Advance exclude(String... racks) {
        SortedMap<Integer, String> byId = new TreeMap<>();
        Stream.of(racks).forEach(rack -> byId.put(byId.size() + 1, rack));
        leader.slow.exclude(new Exclusion(3, byId));
        return leader.check();
    }

    private static List<Integer> proposed(Advance advance) {
        return Stream.ofNullable(advance.proposal())
                .flatMap(proposal -> proposal.members().stream())
                .map(IsrProposal.ProposedMember::brokerId)
                .toList();
    }
}
