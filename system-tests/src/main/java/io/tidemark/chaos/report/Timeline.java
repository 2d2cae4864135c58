package io.tidemark.chaos.report;

import io.tidemark.chaos.check.RunVerdict;
import io.tidemark.chaos.check.TimedHistory;
import io.tidemark.chaos.check.TimedHistory.Write;
import io.tidemark.chaos.model.ClusterView;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.chaos.report.Chart.Cell;
import io.tidemark.checker.Standing;
import io.tidemark.history.SendMode;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws faults and anomalies against throughput, latency, in-sync replicas and leaders. Pure. */
final class Timeline {
    private static final int MAX_PARTITIONS = 14;
    private static final int MAX_FAULT_ROWS = 50;
    private static final int BROKER_COLOURS = 7;
    private static final List<String> LATENCY_SCALE = List.of("1 ms", "10 ms", "100 ms", "1 s", "10 s");

    /** For how many columns the last state is drawn when no broker answers. */
    private static final int STALE_COLUMNS = 4;

    private final Chart chart;

    private Timeline(long endNanos) {
        this.chart = new Chart(endNanos);
    }

    static String draw(
            WorkloadPlan plan, TimedHistory history, List<FaultSpan> faults, List<Sample> samples, RunVerdict verdict) {
        Timeline timeline = new Timeline(history.endNanos());
        timeline.faults(faults, history);
        timeline.anomalies(verdict);
        timeline.throughput(history.writes());
        timeline.latency(history.writes());
        timeline.partitions(plan, samples);
        return timeline.chart.finish();
    }

    private void faults(List<FaultSpan> faults, TimedHistory history) {
        chart.heading("Faults, with the affected hosts (b: broker, z: ZooKeeper, c: clients)");
        SortedMap<String, Map<Integer, Cell>> rows = new TreeMap<>();
        for (FaultSpan fault : faults) {
            String hosts = fault.hosts().stream()
                    .map(host -> host.toString().substring(0, 1) + host.id())
                    .collect(Collectors.joining(" "));
            rows.computeIfAbsent(fault.nemesis(), name -> new HashMap<>())
                    .putAll(span(fault.beganNanos(), fault.healedNanos(), new Cell("fault", hosts)));
        }
        rows.entrySet().stream().limit(MAX_FAULT_ROWS).forEach(row -> chart.band(row.getKey(), row.getValue()));
        history.healedNanos()
                .ifPresent(healed ->
                        chart.band("all healed, final read", span(healed, history.endNanos(), new Cell("good", ""))));
    }

    private Map<Integer, Cell> span(long fromNanos, long toNanos, Cell cell) {
        return IntStream.rangeClosed(chart.column(fromNanos), chart.column(toNanos))
                .boxed()
                .collect(Collectors.toMap(column -> column, column -> cell));
    }

    private void anomalies(RunVerdict verdict) {
        Map<Integer, Cell> marks = new HashMap<>();
        verdict.findings().stream()
                .flatMap(finding -> finding.examples().stream())
                .filter(example -> example.standing() == Standing.BAD && example.timeNanos() >= 0)
                .forEach(example -> marks.put(chart.column(example.timeNanos()), new Cell("bad", "")));
        if (!marks.isEmpty()) {
            chart.band("anomalies listed below", marks);
        }
    }

    private void throughput(List<Write> writes) {
        double[] answered = new double[chart.columns()];
        double[] committed = new double[chart.columns()];
        double[] acknowledged = new double[chart.columns()];
        for (Write write : writes) {
            int column = chart.column(write.endedNanos());
            double perSecond = write.records() / chart.columnSeconds();
            answered[column] += write.acks() == SendMode.Acks.NONE ? 0 : perSecond;
            committed[column] += write.isAcknowledged() && write.acks() == SendMode.Acks.ALL ? perSecond : 0;
            acknowledged[column] += write.isAcknowledged() ? perSecond : 0;
        }
        long half = Chart.roundUp(Arrays.stream(answered).max().orElse(0) / 2);
        chart.heading("Records per second (dark: acks=all, light: acks=1, red: refused or outcome unknown)");
        chart.bars("bad", column -> answered[column] / (2 * half));
        chart.bars("light", column -> acknowledged[column] / (2 * half));
        chart.bars("strong", column -> committed[column] / (2 * half));
        chart.scale(List.of("0", Html.number(half), Html.number(2 * half)));
    }

    private void latency(List<Write> writes) {
        Map<Integer, List<Long>> nanos = writes.stream()
                .filter(Write::isAcknowledged)
                .collect(Collectors.groupingBy(
                        write -> chart.column(write.endedNanos()),
                        Collectors.mapping(
                                write -> write.endedNanos() - write.beganNanos(),
                                Collectors.toCollection(ArrayList::new))));
        nanos.values().forEach(Collections::sort);
        chart.heading("Latency of acknowledgements (dark: median, light: worst)");
        chart.bars("light", column -> latencyHeight(nanos.getOrDefault(column, List.of(0L)), 1));
        chart.bars("strong", column -> latencyHeight(nanos.getOrDefault(column, List.of(0L)), 0.5));
        chart.scale(LATENCY_SCALE);
    }

    private static double latencyHeight(List<Long> sortedNanos, double quantile) {
        double ms = sortedNanos.get((int) (quantile * (sortedNanos.size() - 1))) / 1e6;
        return Math.min(1, Math.log10(Math.max(1, ms)) / (LATENCY_SCALE.size() - 1));
    }

    private void partitions(WorkloadPlan plan, List<Sample> samples) {
        List<TopicPartition> all = plan.partitions();
        Map<String, Map<Integer, Sample.Partition>> rows = new LinkedHashMap<>();
        for (int key = 0; key < Math.min(all.size(), MAX_PARTITIONS); key++) {
            rows.put(all.get(key).toString(), states(plan, key, samples));
        }
        chart.heading("In-sync replicas (green: all, yellow: fewer, red: one; blank: no broker responded)");
        rows.forEach((name, states) -> chart.band(name, cells(states, Timeline::isr)));
        chart.heading("Leader (a colour for each broker, red: none)");
        rows.forEach((name, states) -> chart.band(name, cells(states, Timeline::leader)));
        if (rows.size() < all.size()) {
            chart.heading((all.size() - rows.size()) + " more partitions are in samples.jsonl");
        }
    }

    /** For each column the worst state in it, so that a short outage shows in a long run. */
    private Map<Integer, Sample.Partition> states(WorkloadPlan plan, int key, List<Sample> samples) {
        BinaryOperator<Sample.Partition> worse = BinaryOperator.minBy(Comparator.comparingInt(
                state -> state.leader() < 0 ? 0 : state.isr().size()));
        ClusterView view = new ClusterView(plan);
        NavigableMap<Integer, Sample.Partition> seen = new TreeMap<>();
        for (Sample sample : samples) {
            view.add(sample);
            view.state(key).ifPresent(state -> seen.merge(chart.column(sample.timeNanos()), state, worse));
        }
        Map<Integer, Sample.Partition> drawn = new HashMap<>();
        seen.forEach((column, state) ->
                IntStream.range(column, column + STALE_COLUMNS).forEach(later -> drawn.put(later, state)));
        return drawn;
    }

    private static Map<Integer, Cell> cells(
            Map<Integer, Sample.Partition> states, Function<Sample.Partition, Cell> cell) {
        return states.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> cell.apply(entry.getValue())));
    }

    private static Cell isr(Sample.Partition state) {
        int size = state.isr().size();
        String shrunk = size > 1 ? "warn" : "bad";
        return new Cell(size == state.replicas().size() ? "good" : shrunk, Integer.toString(size));
    }

    private static Cell leader(Sample.Partition state) {
        return state.leader() < 0
                ? new Cell("bad", "none")
                : new Cell("b" + state.leader() % BROKER_COLOURS, "b" + state.leader());
    }
}
