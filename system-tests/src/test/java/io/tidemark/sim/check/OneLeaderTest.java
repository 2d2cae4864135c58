package io.tidemark.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.partition.PartitionView.Role;
import io.tidemark.sim.excuse.Excuses;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OneLeaderTest {
    private final CheckRig rig = new CheckRig();
    private final PartitionState state = CheckRig.state(1, 0, 0, 1, 2, 3);
    private final List<Integer> wiped = new ArrayList<>();
    private final OneLeader invariant = new OneLeader(wiped::contains, new Excuses());

    @BeforeEach
    void oneLeads() {
        rig.record(state);
        rig.allHave(state, "m0");
        rig.check(invariant);
    }

    @Test
    void shouldAcceptThatAnotherLeadsInTheNextEpoch() {
        rig.replica(1).append(0, "m1");
        rig.replica(2).shows(CheckRig.state(2, 1, 1, 1, 2, 3), Role.LEADER, 1);

        assertThatCode(() -> rig.check(invariant)).doesNotThrowAnyException();
    }

    // I9
    // Fails if: OneLeader.check remembers the last leader of an epoch
    @Test
    void shouldFindTwoLeadersOfOneEpoch() {
        rig.replica(2).shows(state, Role.LEADER, 1);

        assertThatThrownBy(() -> rig.check(invariant))
                .isInstanceOf(Violation.class)
                .hasMessage("I9: brokers 1 and 2 both lead t-0 in epoch 0");
    }

    // Fails if: a restore excuses an epoch that the clock or its leader's disk covers, or one that no mirror has driven
    // above it
    @ParameterizedTest
    @CsvSource({"true, 50, 1, true", "true, 50, 2, false", "true, 51, 1, false", "false, 50, 1, false"})
    void shouldExcuseAfterARestoreOnlyAMirrorsEpochAboveTheClock(
            boolean isMirror, long floor, int lostDisk, boolean isExcused) {
        PartitionState high = CheckRig.state(1, 50, 50, 1, 2, 3)
                .withMirror(isMirror ? MirrorState.copying("old", new UUID(1, 1), 0) : MirrorState.NONE);
        rig.replica(1).shows(high, Role.LEADER, 1);
        rig.check(invariant);

        wiped.add(lostDisk);
        invariant.restored(floor);
        rig.replica(2).shows(high, Role.LEADER, 1);

        assertThat(catchThrowableOfType(Violation.class, () -> rig.check(invariant)) == null)
                .isEqualTo(isExcused);
    }

    // I10: a new process leads by an old push
    // Fails if: OneLeader.check compares broker ids alone
    @Test
    void shouldFindAProcessThatLeadsInAnEpochOfAnEarlierOne() {
        rig.restartProcesses();
        rig.replica(1).append(0, "m1");

        assertThatThrownBy(() -> rig.check(invariant))
                .isInstanceOf(Violation.class)
                .hasMessage("I10: a later process of broker 1 leads t-0 in epoch 0");
    }
}
