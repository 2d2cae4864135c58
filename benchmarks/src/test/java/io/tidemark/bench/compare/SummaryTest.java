package io.tidemark.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.bench.compare.Summary.Figures;
import io.tidemark.bench.compare.Usage.Cpu;
import io.tidemark.bench.probe.Window;
import io.tidemark.bench.report.Spread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SummaryTest {
    private static List<Row> rows(String... keys) {
        return Row.select(List.of(keys), List.of(Phase.STEADY, Phase.FAILOVER));
    }

    private static Summary summary(String key, Sample... samples) {
        return Summary.of(rows(key), List.of(samples)).get(0);
    }

    private static Sample.Id id(String system, Job job, int repetition) {
        return new Sample.Id(Phase.STEADY, system, job, repetition);
    }

    /** Ten seconds of the cluster's processor time in five seconds. */
    private static Usage usage(double compilerSeconds, double otherPercent) {
        return new Usage(5, new Cpu(8, 2), Map.of("C2 CompilerThre", new Cpu(compilerSeconds, 0)), 1, otherPercent);
    }

    private static Sample latency(String system, int repetition, double p99Ms, double otherPercent) {
        Map<Metric, Double> values = Map.of(Metric.P99_MS, p99Ms, Metric.RECORDS_PER_SECOND, 9_000.0);
        return new Sample(id(system, Job.LATENCY, repetition), values, usage(0.5, otherPercent));
    }

    private static Sample cpu(String system, Job job, double secondsPerGb) {
        return new Sample(id(system, job, 1), Map.of(Metric.BROKER_CPU_SECONDS_PER_GB, secondsPerGb), Usage.NONE);
    }

    private static Sample failover(double measuredMs) {
        Sample.Id id = new Sample.Id(Phase.FAILOVER, "tidemark", Job.FAILOVER_LEADER, 1);
        return new Sample(id, Map.of(Metric.MEASURED_MS, measuredMs), Usage.NONE);
    }

    private static Sample failed(String system, int repetition) {
        return Sample.failed(id(system, Job.LATENCY, repetition), new JobFailure("it exited"));
    }

    @Test
    void shouldCompareMediansAndPairRepetitionsForTheSpread() {
        Summary summary = summary(
                "latency-p99",
                latency("kafka", 1, 100, 1),
                latency("tidemark", 1, 30, 2),
                latency("tidemark", 2, 10, 25),
                latency("kafka", 2, 200, 3),
                latency("kafka", 3, 400, 0),
                latency("tidemark", 3, 40, 0));

        assertThat(summary.reference()).contains(new Figures(200, 100, 400, 3, 0, 3, 5));
        assertThat(summary.tidemark()).contains(new Figures(30, 10, 40, 3, 0, 25, 5));
        assertThat(summary.ratio()).contains(new Spread(0.15, 0.05, 0.3));
    }

    @Test
    void shouldHoldARowWithoutATargetOfItsOwnToTheBaseline() {
        Sample kafka = latency("kafka", 1, 100, 0);
        Sample ours = latency("tidemark", 1, 30, 0);

        assertThat(summary("latency-p99", kafka, ours).isMet()).isEmpty();
        assertThat(summary("latency-p99", kafka, ours, latency("baseline", 1, 30, 0))
                        .isMet())
                .contains(true);
        assertThat(summary("latency-p99", kafka, ours, latency("baseline", 1, 29, 0))
                        .isMet())
                .contains(false);
        assertThat(Target.baseline(Metric.MEBIBYTES_PER_SECOND).isMet(0.99)).isFalse();
        assertThat(Target.baseline(Metric.MEBIBYTES_PER_SECOND).isMet(1.01)).isTrue();
    }

    @Test
    void shouldGiveNoVerdictThatBusyCompilersMayHaveCaused() {
        Sample steadyKafka = compiling("kafka", 100, 0.5);
        Sample coldKafka = compiling("kafka", 100, 4.5);

        assertThat(summary("cpu-1k-16k", steadyKafka, compiling("tidemark", 30, 0.2))
                        .isMet())
                .contains(true);
        assertThat(summary("cpu-1k-16k", coldKafka, compiling("tidemark", 30, 0.2))
                        .isMet())
                .isEmpty();
        assertThat(summary("cpu-1k-16k", coldKafka, compiling("tidemark", 40, 0.2))
                        .isMet())
                .contains(false);
        assertThat(summary("cpu-1k-16k", steadyKafka, compiling("tidemark", 30, 3))
                        .isMet())
                .contains(true);
        assertThat(summary("cpu-1k-16k", steadyKafka, compiling("tidemark", 40, 3))
                        .isMet())
                .isEmpty();
    }

    private static Sample compiling(String system, double secondsPerGb, double compilerSeconds) {
        Map<Metric, Double> values = Map.of(Metric.BROKER_CPU_SECONDS_PER_GB, secondsPerGb);
        return new Sample(id(system, Job.PRODUCE_1K_16K, 1), values, usage(compilerSeconds, 0));
    }

    @Test
    void shouldReportTheBaselineBesideARowWithATargetOfItsOwn() {
        Job job = Job.PRODUCE_1K_16K;
        List<Sample> samples = List.of(cpu("kafka", job, 40), cpu("tidemark", job, 12), cpu("baseline", job, 10));
        List<Row> rows = rows("cpu-1k-16k");

        assertThat(new Table(rows, samples).markdown())
                .contains("| ratio (min-max) | baseline median (min-max) | ratio to baseline (min-max) | target |")
                .contains("| 0.30x (0.30-0.30) | 10.00 (10.00-10.00) | 1.20x (1.20-1.20) | <= 0.35x | yes | 0/0/0 |");
        assertThat(JsonReport.of(new JsonObject(), Summary.of(rows, samples), samples))
                .containsIgnoringWhitespaces("\"baseline\":{\"median\":10.0", "\"baselineRatio\":{\"median\":1.2");
    }

    @Test
    void shouldCountFailedRepetitionsButNotTheWarmUpAndSayNothingWithoutAPartner() {
        Summary summary = summary(
                "latency-p99",
                failed("tidemark", 0),
                latency("tidemark", 1, 30, 0),
                failed("tidemark", 2),
                failed("kafka", 1));

        assertThat(summary.reference()).isEmpty();
        assertThat(summary.tidemark().map(Figures::failed)).contains(1);
        assertThat(summary.ratio()).isEmpty();
        assertThat(summary.isMet()).isEmpty();
    }

    @Test
    void shouldDivideEachRowByItsOwnReferenceInItsOwnPhase() {
        Sample.Id cold = new Sample.Id(Phase.COLD, "tidemark", Job.PRODUCE_1K_256K, 1);
        Sample[] samples = {
            cpu("floor", Job.FLOOR, 2),
            cpu("kafka", Job.PRODUCE_1K_256K, 12),
            cpu("tidemark", Job.PRODUCE_1K_256K, 6),
            cpu("kafka", Job.PRODUCE_1K_16K, 40),
            cpu("tidemark", Job.PRODUCE_1K_16K, 20),
            cpu("tidemark", Job.PARTITIONS, 30),
            new Sample(cold, Map.of(Metric.BROKER_CPU_SECONDS_PER_GB, 99.0), Usage.NONE)
        };

        assertThat(summary("cpu-1k-256k", samples).ratio()).contains(Spread.of(0.5));
        assertThat(summary("floor", samples).ratio()).contains(Spread.of(3));
        assertThat(summary("floor", samples).isMet()).isEmpty();
        assertThat(summary("partitions-scaling", samples).ratio()).contains(Spread.of(1.5));
    }

    @Test
    void shouldHoldAFigureOfOurOwnToItsBoundWithoutAPartner() {
        assertThat(summary("failover-leader", failover(1_000)).isMet()).contains(true);
        assertThat(summary("failover-leader", failover(1_001)).isMet()).contains(false);
    }

    @Test
    void shouldHoldAFigureOfOurOwnToTheBaselineTooIfThatRan() {
        Sample.Id id = new Sample.Id(Phase.FAILOVER, "baseline", Job.FAILOVER_LEADER, 1);
        Sample baseline = new Sample(id, Map.of(Metric.MEASURED_MS, 300.0), Usage.NONE);

        assertThat(summary("failover-leader", failover(300), baseline).isMet()).contains(true);
        assertThat(summary("failover-leader", failover(301), baseline).isMet()).contains(false);
        assertThat(summary("failover-leader", failover(301), baseline).target()).isEqualTo("<= 1,000 ms and baseline");
    }

    @Test
    void shouldDivideProcessorTimeByTheBytesOfTheSameInterval() {
        // 2,000,000 records of 100 bytes per second: 1 GB in the five seconds for which processor time was read.
        Window.Result result = new Window.Result(8_000_000, 4, 0, 0, 0, 0);

        Map<Metric, Double> values = Metric.of(Job.PRODUCE_100B_16K, result, usage(0, 0));

        assertThat(values.get(Metric.BROKER_CPU_SECONDS_PER_GB)).isCloseTo(10, within(1e-9));
        assertThat(values.get(Metric.CLIENT_CPU_SECONDS_PER_GB)).isCloseTo(1, within(1e-9));
        assertThat(values.get(Metric.MEBIBYTES_PER_SECOND)).isCloseTo(190.7, within(0.1));
        assertThat(Metric.of(Job.SPARSE, result, usage(0, 0))).containsEntry(Metric.BROKER_CPU_MS_PER_SECOND, 2_000.0);
    }

    @Test
    void shouldWriteATableForEachPhaseAfterEverySample(@TempDir Path directory) throws IOException {
        Results results = new Results(
                directory.resolve("run"), new JsonObject(), rows("latency-p99", "failover-leader"), "a caveat\n");

        results.add(new Sample(id("kafka", Job.WARM_UP, 0), Map.of(Metric.WARM_UP_SECONDS, 600.0), usage(0.5, 0)));
        results.add(new Sample(id("tidemark", Job.WARM_UP, 0), Map.of(Metric.WARM_UP_SECONDS, 90.0), usage(0.4, 0)));
        results.add(latency("kafka", 1, 100, 1));
        results.add(latency("tidemark", 1, 60, 26));

        assertThat(Files.readAllLines(directory.resolve("run.md")))
                .containsSubsequence(
                        "a caveat",
                        "### Steady",
                        "| p99 at half load | ms | 100.00 (100.00-100.00) | 60.00 (60.00-60.00) | 0.60x (0.60-0.60)"
                                + " | <= baseline | - | 5/5 | 1/26 |",
                        "- kafka was NOT steady after 600 s of warm-up: compiler threads at 5.0 %.",
                        "- tidemark was steady after 90 s of warm-up: compiler threads at 4.0 %.",
                        "### Failover, on clusters of their own",
                        "| leader killed, to the next acknowledgement | ms | - | - | - | <= 1,000 ms | - | -/- | -/- |");
        JsonObject json = JsonParser.parseString(Files.readString(directory.resolve("run.json")))
                .getAsJsonObject();
        assertThat(json.getAsJsonArray("rows").get(0).toString())
                .contains("\"kafka\":{\"median\":100.0", "\"met\":null");
        assertThat(json.getAsJsonArray("samples").get(3).toString())
                .contains("\"threadSeconds\":{\"C2 CompilerThre\":{\"user\":0.5,\"system\":0.0}}");
        assertThat(results.text()).contains("0.60x (0.60-0.60)  <= baseline").doesNotContain("|");
        assertThat(results.hasFailure()).isFalse();
    }
}
