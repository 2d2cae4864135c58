package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.Sample;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RackTrafficTest {
    @Test
    void shouldAddTheLastCountersOfEachProcess() {
        RackTraffic traffic = RackTraffic.of(List.of(
                sample(1, 10, 5, 0),
                sample(1, 10, 50, 10),
                new Sample(0, 1, 10, 1, List.of(), Map.of()),
                sample(1, 11, 20, 0),
                sample(2, 12, 5, 15)));

        assertThat(traffic).isEqualTo(new RackTraffic(75, 0, 25));
        assertThat(traffic.ownRackPercent()).isEqualTo(75);
        assertThat(RackTraffic.of(List.of()).ownRackPercent()).isZero();
    }

    private static Sample sample(int broker, long pid, double asFollower, double toOtherRacks) {
        return new Sample(
                0,
                broker,
                pid,
                1,
                List.of(),
                Map.of(
                        Sample.RACK_BYTES + "same_follower",
                        asFollower,
                        Sample.RACK_BYTES + "other_leader",
                        toOtherRacks,
                        Sample.RACK_BYTES + "unknown_leader",
                        1_000.0));
    }
}
