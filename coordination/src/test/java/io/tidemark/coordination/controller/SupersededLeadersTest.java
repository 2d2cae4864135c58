package io.tidemark.coordination.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.PartitionState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SupersededLeadersTest {
    @Test
    void shouldReleaseWaitersAlsoIfNothingIsLedAnyMore() {
        List<String> calls = new ArrayList<>();
        SupersededLeaders.Replicas replicas = new SupersededLeaders.Replicas() {
            @Override
            public List<PartitionState> led() {
                return List.of();
            }

            @Override
            public void stepDown(PartitionState led) {
                calls.add("step down");
            }

            @Override
            public void releaseWaiters() {
                calls.add("release");
            }
        };

        new SupersededLeaders(null, replicas).check();

        assertThat(calls).containsExactly("release");
    }
}
