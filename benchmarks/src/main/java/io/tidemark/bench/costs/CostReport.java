package io.tidemark.bench.costs;

import com.google.gson.GsonBuilder;
import io.tidemark.bench.report.Columns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The costs of all systems, as a table and as JSON. Pure. */
final class CostReport {
    private static final double LEAST_LISTED = 0.05;

    private final Map<String, Costs> systems = new LinkedHashMap<>();

    record Costs(Cost batch, Cost fetch, Cost idleSecond) {}

    void add(String system, Costs costs) {
        systems.put(system, costs);
    }

    Columns table() {
        List<String> header = new ArrayList<>(List.of("three brokers"));
        header.addAll(systems.keySet());
        List<List<String>> lines = new ArrayList<>(lines("batch", Costs::batch));
        lines.addAll(lines("fetch", Costs::fetch));
        lines.addAll(lines("idle second", Costs::idleSecond));
        return new Columns(header, lines);
    }

    /** @param conditions of the run */
    String json(Map<String, Object> conditions) {
        Map<String, Object> all = new TreeMap<>(conditions);
        all.put("systems", systems);
        return new GsonBuilder().setPrettyPrinting().create().toJson(all) + "\n";
    }

    private List<List<String>> lines(String load, Function<Costs, Cost> part) {
        List<Cost> costs = systems.values().stream().map(part).toList();
        List<List<String>> lines = new ArrayList<>();
        lines.add(line(load + ": system calls", costs, Cost::systemCalls));
        for (String name : listedCalls(costs)) {
            lines.add(line("- " + name, costs, cost -> cost.systemCallsByName().getOrDefault(name, 0.0)));
        }
        lines.add(line(load + ": context switches", costs, Cost::contextSwitches));
        lines.add(line(load + ": hand-offs", costs, Cost::handOffs));
        lines.add(line(load + ": bytes allocated", costs, Cost::bytesAllocated));
        return lines;
    }

    private static List<String> listedCalls(List<Cost> costs) {
        return costs.stream()
                .flatMap(cost -> cost.systemCallsByName().entrySet().stream())
                .filter(call -> Math.abs(call.getValue()) >= LEAST_LISTED)
                .map(Map.Entry::getKey)
                .distinct()
                .sorted()
                .toList();
    }

    private static List<String> line(String name, List<Cost> costs, ToDoubleFunction<Cost> count) {
        List<String> cells = new ArrayList<>(List.of(name));
        for (Cost cost : costs) {
            // Rounded first, so that noise does not print as -0.0.
            double value = Math.round(10 * count.applyAsDouble(cost)) / 10.0;
            cells.add(String.format(Locale.ROOT, value < 1000 ? "%.1f" : "%,.0f", value));
        }
        return cells;
    }
}
