package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.model.WorkloadPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Broker 1 has all partitions, and the autopilot copies the first one to broker 2. */
final class SampleCheckTest {
    private static final WorkloadPlan PLAN = WorkloadPlan.of(2);
    private static final List<Integer> ONE = List.of(1);
    private static final List<Integer> TWO = List.of(2);

    private final List<Sample> samples = new ArrayList<>();

    // Fails if: SampleCheck.lateCopies() allows every copy, or does not count those that end
    @Test
    void shouldCountACopyThatOutlastsTheRecoveryAndRequireItsEnd() {
        assertThat(after(1, 9, 9, TWO).lateCopies(0))
                .extracting(Finding::illegal, Finding::allowed)
                .containsExactly(1L, 0L);
        assertThat(after(1, 9, 9, List.of()).lateCopies(0))
                .extracting(Finding::illegal, Finding::allowed)
                .containsExactly(0L, 1L);
    }

    // Fails if: SampleCheck.highWatermarks() allows every fall in a copy, or none
    @Test
    void shouldLetTheHighWatermarkOfACopyFallOnlyWithItsLog() {
        Excuses none = new Excuses(List.of());

        assertThat(after(2, 9, 9, TWO).highWatermarks(none).examples()).isEmpty();
        assertThat(after(2, 5, 5, TWO).highWatermarks(none).allowed()).isEqualTo(1);
        assertThat(after(2, 4, 5, TWO).highWatermarks(none).illegal()).isEqualTo(1);
    }

    // Fails if: Sample.Partition requires the list of copies
    @Test
    void shouldReadASampleThatListsNoCopies() {
        Sample.Partition read = RunFolder.JSON.fromJson("{\"replicas\":[1],\"isr\":[1]}", Sample.Partition.class);

        assertThat(read.copying()).isEmpty();
    }

    private SampleCheck after(int broker, long highWatermark, long end, List<Integer> copying) {
        List<Sample.Partition> partitions = IntStream.range(0, PLAN.partitions().size())
                .mapToObj(key -> key == 0
                        ? new Sample.Partition(key, 1, 0, 0, ONE, ONE, highWatermark, end, copying)
                        : new Sample.Partition(key, 1, 0, 0, ONE, ONE, 0, 0, List.of()))
                .toList();
        samples.add(new Sample(Duration.ofSeconds(samples.size()).toNanos(), broker, broker, 1, partitions, Map.of()));
        return new SampleCheck(PLAN, samples);
    }
}
