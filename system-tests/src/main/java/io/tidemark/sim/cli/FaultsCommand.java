package io.tidemark.sim.cli;

import io.tidemark.runtime.SystemClock;
import io.tidemark.sim.Trace;
import io.tidemark.sim.cli.FaultSearch.Outcome;
import io.tidemark.sim.run.SeedResult;
import io.tidemark.sim.run.SimRun;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code tidemark-sim faults}. */
@Command(
        name = "faults",
        description = {
            "Check that each planted fault is found by three seeds, and by a check of its subject.",
            "",
            "Exits with 2 if a fault is not found within the run and time limits,",
            "and with 1 if one of those seeds is violated without the fault too."
        })
final class FaultsCommand implements Callable<Integer> {
    private static final double MS_PER_S = 1_000;

    /** How the table is written. */
    enum Format {
        text,
        markdown
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--only",
            paramLabel = "NAME",
            split = ",",
            description = "check only these planted faults, or those whose rule begins so, such as T; default: all")
    private List<String> only = List.of();

    @Option(names = "--first-seed", paramLabel = "N", description = "first seed; default: 1")
    private long firstSeed = 1;

    @Option(names = "--runs", paramLabel = "N", description = "maximum runs per fault; default: 500")
    private int runs = 500;

    @Option(
            names = "--budget",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "maximum time per fault, such as 30s or 5m; default: 5m")
    private Duration budget = Duration.ofMinutes(5);

    @Option(names = "--threads", paramLabel = "N", description = "faults that are searched at once; default: 2")
    private int threads = 2;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "text or markdown; default: text")
    private Format format = Format.text;

    @Override
    public Integer call() {
        if (threads < 1 || runs < 1) {
            throw new ParameterException(spec.commandLine(), "--threads and --runs must be at least 1");
        }
        List<PlantedFault> asked = asked();
        PrintWriter out = spec.commandLine().getOut();
        header(out);
        List<Outcome> outcomes = search(asked, out);
        printTotal(outcomes, out);
        if (outcomes.stream().anyMatch(outcome -> !outcome.real().isEmpty())) {
            return SimMain.VIOLATED;
        }
        return outcomes.stream().allMatch(Outcome::isFound) ? SimMain.CLEAN : SimMain.SHOWED_TOO_LITTLE;
    }

    private List<PlantedFault> asked() {
        List<PlantedFault> all = PlantedFault.all();
        for (String name : only) {
            if (all.stream().noneMatch(fault -> selects(name, fault))) {
                throw new ParameterException(
                        spec.commandLine(),
                        "unknown planted fault \"" + name + "\": "
                                + all.stream().map(PlantedFault::name).collect(Collectors.joining(", ")));
            }
        }
        return all.stream()
                .filter(fault -> only.isEmpty() || only.stream().anyMatch(name -> selects(name, fault)))
                .toList();
    }

    private static boolean selects(String name, PlantedFault fault) {
        return fault.name().equalsIgnoreCase(name) || fault.rule().startsWith(name);
    }

    /** Each fault is searched on one thread, so that no run is begun beyond its third seed. */
    private List<Outcome> search(List<PlantedFault> faults, PrintWriter out) {
        FaultSearch search =
                new FaultSearch(plan -> new SimRun(plan, Trace.OFF).run(), new SystemClock(), firstSeed, runs, budget);
        ExecutorService workers = Executors.newFixedThreadPool(threads);
        try {
            List<CompletableFuture<Outcome>> underWay = faults.stream()
                    .map(fault -> CompletableFuture.supplyAsync(() -> search.find(fault), workers))
                    .toList();
            underWay.forEach(outcome -> print(outcome.join(), out));
            return underWay.stream().map(CompletableFuture::join).toList();
        } finally {
            workers.shutdownNow();
        }
    }

    private void header(PrintWriter out) {
        if (format == Format.markdown) {
            out.println("| planted fault | rule | switched off with | seeds | runs | caught by |");
            out.println("|---|---|---|---|---|---|");
        }
    }

    private void print(Outcome row, PrintWriter out) {
        String shown = row.shown().isEmpty() ? "none" : seeds(row.shown());
        String invariants = (row.shown().isEmpty() ? "nothing" : checks(row.shown()))
                + (row.ignored().isEmpty()
                        ? ""
                        : "; not counted: " + checks(row.ignored()) + " by " + seeds(row.ignored()));
        PlantedFault fault = row.fault();
        if (format == Format.markdown) {
            out.println(String.format(
                    Locale.ROOT,
                    "| %s | %s | `%s` | %s | %d | %s |",
                    fault.text(),
                    fault.rule(),
                    fault.plans().words(),
                    shown,
                    row.runs(),
                    invariants));
        } else {
            out.println(String.format(
                    Locale.ROOT,
                    "%-34s %-6s seeds: %s; %d runs, %.1f s; caught by: %s; replay with: %s",
                    fault.name(),
                    row.isFound() ? "found" : "MISSED",
                    shown,
                    row.runs(),
                    row.elapsed().toMillis() / MS_PER_S,
                    invariants,
                    fault.plans().words()));
        }
        row.real()
                .forEach(real -> out.println("VIOLATED " + checks(List.of(real)) + " without a planted fault: replay "
                        + real.seed() + " " + fault.space().plans().words()));
        out.flush();
    }

    private static void printTotal(List<Outcome> outcomes, PrintWriter out) {
        List<String> missed = outcomes.stream()
                .filter(outcome -> !outcome.isFound())
                .map(outcome -> outcome.fault().name())
                .toList();
        out.println();
        out.println(String.format(
                Locale.ROOT,
                "%d of %d planted faults found in %d runs; %d violated without a fault%s",
                outcomes.size() - missed.size(),
                outcomes.size(),
                outcomes.stream().mapToLong(Outcome::allRuns).sum(),
                outcomes.stream().mapToLong(outcome -> outcome.real().size()).sum(),
                missed.isEmpty() ? "" : "; missed: " + String.join(",", missed)));
        out.flush();
    }

    private static String seeds(List<SeedResult> results) {
        return results.stream().map(result -> String.valueOf(result.seed())).collect(Collectors.joining(", "));
    }

    private static String checks(List<SeedResult> results) {
        return results.stream()
                .flatMap(result -> result.result().violated().stream())
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Reads {@code 30s}, {@code 5m}, {@code 1h}. */
    static final class TimeConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            if (!text.matches("[1-9][0-9]{0,5}[smh]")) {
                throw new TypeConversionException("expected a time such as 30s or 5m, not \"" + text + "\"");
            }
            return Duration.parse("PT" + text);
        }
    }
}
