package io.tidemark.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AutopilotWatchTest {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    @Test
    void shouldFindLostReplicasAndEmptyBrokers() {
        assertThat(AutopilotWatch.misplaced(on(1, 2, 3), BROKERS)).isEmpty();
        assertThat(AutopilotWatch.misplaced(on(1, 2), BROKERS)).contains("t/0 is on [1, 2]");
        assertThat(AutopilotWatch.misplaced(on(1, 2, 9), BROKERS))
                .containsExactly("t/0 is on [1, 2, 9]", "broker 3 has 0 of 3 replicas");
        assertThat(AutopilotWatch.misplaced(Metadata.NONE, BROKERS)).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REBUILD, FINE, 0, 0", "FILL, STUCK, 0, 1", "LOAD, RUNNING, 1, 1", "LOAD, STUCK, 0, 0"})
    void shouldFindWorkThatIsLeft(Duty duty, State state, int moves, int complaints) {
        List<DutyStatus> duties = List.of(new DutyStatus(duty, state, "", "", moves, List.of()));

        assertThat(AutopilotWatch.unfinished(
                        new AutopilotStatus(Mode.ON, 1, List.of(), duties, List.of(), List.of(), List.of())))
                .hasSize(complaints);
    }

    private static Metadata on(Integer... replicas) {
        var partition = new Metadata.Partition(
                0, 1, 0, 0, List.of(replicas), List.of(replicas), List.of(), 2, List.of(), List.of());
        var topic = new Metadata.Topic("t", ErrorCode.NONE, "", new TreeMap<>(), new TreeMap<>(Map.of(0, partition)));
        return new Metadata("c", 1, 1, 1, new TreeMap<>(), new TreeMap<>(Map.of("t", topic)));
    }
}
