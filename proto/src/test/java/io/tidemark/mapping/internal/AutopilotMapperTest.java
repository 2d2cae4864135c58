package io.tidemark.mapping.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.AdvisedMove;
import io.tidemark.model.AutopilotStatus.Decision;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.Obstacle;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.DescribeAutopilotResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AutopilotMapperTest {
    @Test
    void shouldKeepEveryFieldAndConstant() {
        for (Mode mode : Mode.values()) {
            for (State state : State.values()) {
                AutopilotStatus status = status(mode, state);
                assertThat(AutopilotMapper.fromWire(AutopilotMapper.toWire(status)))
                        .isEqualTo(status);
            }
        }
    }

    @Test
    void shouldSkipTheDutiesAndVerdictsOfALaterVersionButNotGuessItsMode() {
        AutopilotStatus known = status(Mode.ON, State.FINE);
        DescribeAutopilotResponse.Builder later = AutopilotMapper.toWire(known).toBuilder();
        later.addDutiesBuilder().setDutyValue(99);
        later.addVerdictsBuilder().setKindValue(99);

        assertThat(AutopilotMapper.fromWire(later.build())).isEqualTo(known);
        assertThatThrownBy(() -> AutopilotMapper.fromWire(later.setModeValue(99).build()))
                .hasMessage("this version does not know its mode");
    }

    private static AutopilotStatus status(Mode mode, State state) {
        PartitionMove move =
                new PartitionMove(new TopicId(1, 2), new TopicPartition("t", 3), 4, List.of(1), List.of(2));
        return new AutopilotStatus(
                mode,
                5,
                List.of(new Hold("a", true, "b", "c")),
                Stream.of(Duty.values())
                        .map(duty -> new DutyStatus(duty, state, "d", "e", 6, List.of(new Obstacle("t", "f"))))
                        .toList(),
                Stream.of(Verdict.Kind.values())
                        .map(kind -> new Verdict(7, kind, true, "g"))
                        .toList(),
                List.of(new AdvisedMove(move, 8, "h")),
                List.of(new Decision(9, 10, "i", "j", "k", "l")));
    }
}
