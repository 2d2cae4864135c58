package io.tidemark.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class RowTest {
    private static final List<Phase> PHASES = List.of(Phase.values());

    @Test
    void shouldRunTheBaselineForEveryRowThatIsHeldToIt() {
        assertThat(Row.ALL)
                .filteredOn(row -> row.target().equals(Target.baseline(row.metric())))
                .isNotEmpty()
                .allMatch(row -> row.phase().runsOn("baseline") && row.job().runsOn("baseline"));
        assertThat(Row.ALL).allMatch(row -> row.phase().runsOn(row.reference().system()));
    }

    @Test
    void shouldSelectByNameOrBeginningWithinThePhases() {
        assertThat(Row.select(List.of("failover-leader", "latency"), List.of(Phase.COLD, Phase.FAILOVER)))
                .extracting(row -> row.phase() + " " + row.key())
                .containsExactly("COLD latency-p50", "COLD latency-p99", "FAILOVER failover-leader");
    }

    @Test
    void shouldNameTheRowsWhenThereIsNoSuch() {
        assertThatThrownBy(() -> Row.select(List.of("consume", "latency-5k"), PHASES))
                .hasMessageContaining("latency-5k;")
                .hasMessageContaining("latency-p99");
    }

    @Test
    void shouldAskOfColdBrokersOnlyThatTheyAreNotBehind() {
        assertThat(Row.select(List.of("produce-1k-16k", "cpu-1k-16k"), PHASES))
                .extracting(row -> row.phase() + " " + row.target().text(row.metric()))
                .containsExactly("COLD >= 1.0x", "COLD <= 1.0x", "STEADY >= 2.5x", "STEADY <= 0.35x");
    }

    @Test
    void shouldRunTheJobsOfManyPartitionsLast() {
        List<Job> jobs = Row.jobs(Row.select(List.of("sparse", "fan-out", "partitions-cpu"), PHASES), Phase.STEADY);

        assertThat(jobs).containsExactly(Job.PRODUCE_1K_16K, Job.FAN_OUT_FULL, Job.FAN_OUT, Job.PARTITIONS, Job.SPARSE);
        assertThat(jobs).filteredOn(job -> !job.changesCluster()).containsExactly(Job.PRODUCE_1K_16K);
        assertThat(jobs).allMatch(job -> job.runsOn("baseline"));
        assertThat(List.of("kafka", "tidemark", "baseline"))
                .filteredOn(Job.GRPC_CONSUME::runsOn)
                .containsExactly("tidemark", "baseline");
    }

    @Test
    void shouldRunWhatARowIsComparedWithAndFullLoadBeforeHalfLoad() {
        List<Row> rows = Row.select(List.of("grpc-latency-p50", "floor", "partitions-cpu"), PHASES);

        assertThat(Row.jobs(rows, Phase.STEADY))
                .containsExactly(
                        Job.PRODUCE_1K_16K,
                        Job.PRODUCE_1K_256K,
                        Job.FLOOR,
                        Job.LATENCY,
                        Job.GRPC_LATENCY,
                        Job.PARTITIONS);
        assertThat(Row.jobs(rows, Phase.COLD)).isEmpty();
        assertThat(Row.jobs(Row.select(List.of("partitions-cpu"), PHASES), Phase.STEADY))
                .containsExactly(Job.PRODUCE_1K_16K, Job.PARTITIONS);
    }
}
