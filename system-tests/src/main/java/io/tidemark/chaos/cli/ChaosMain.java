package io.tidemark.chaos.cli;

import io.tidemark.chaos.check.RunCheck;
import io.tidemark.chaos.check.RunVerdict;
import io.tidemark.chaos.check.UnavailabilityTable;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.report.Report;
import io.tidemark.chaos.run.ChaosRun;
import io.tidemark.chaos.schedule.Scenario;
import io.tidemark.chaos.schedule.Schedule;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The {@code tidemark-chaos} command line. Results go to standard output, progress to standard error. */
@Command(
        name = "tidemark-chaos",
        description = "Injects faults into a cluster of real processes under load, and checks what its clients saw.",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        scope = CommandLine.ScopeType.INHERIT,
        sortOptions = false,
        usageHelpAutoWidth = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark-chaos run --random --seed 1 --duration 10m --out runs/1",
            "  tidemark-chaos run --scenario planted-acks-1 --out runs/acks",
            "  tidemark-chaos replay runs/1 --out runs/1-again",
            "",
            "Exit codes: 0 passed, 1 anomalies, 2 inconclusive, 64 usage error,",
            "70 the run could not be completed."
        })
public final class ChaosMain {
    private static final int USAGE = 64;
    private static final int BROKEN = 70;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private ChaosMain() {}

    /** Ends the process with the command's exit code. */
    public static void main(String[] arguments) {
        // Kafka's clients log every fault that they meet; the history has their errors.
        System.getProperties().putIfAbsent("org.slf4j.simpleLogger.log.org.apache.kafka", "off");
        Login.avoidDns();
        System.exit(commandLine().execute(arguments));
    }

    /** The command line with all its commands; for tests, which give it other streams. */
    static CommandLine commandLine() {
        return new CommandLine(new ChaosMain())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(Scenario.class, name -> named(Scenario.values(), name))
                .registerConverter(Nemesis.class, name -> named(Nemesis.values(), name))
                .setParameterExceptionHandler((failure, arguments) -> fail(failure, failure.getCommandLine()))
                .setExecutionExceptionHandler((failure, command, parsed) -> fail(failure, command));
    }

    @Command(name = "run", description = "Starts a cluster, injects faults under load, heals them, and checks the run.")
    int run(@Mixin RunOptions options, @Mixin Places places) {
        return execute(options.schedule(), places);
    }

    @Command(name = "replay", description = "Replays the schedule of an earlier run on a new cluster.")
    int replay(
            @Parameters(paramLabel = "DIR", description = "The run's directory.") Path directory,
            @Mixin Places places) {
        return execute(RunFolder.read(new RunFolder(directory).schedule(), Schedule.class), places);
    }

    @Command(name = "list", description = "Lists the scenarios and the nemeses.")
    void list() {
        out().println("Scenarios:");
        Stream.of(Scenario.values()).forEach(each -> out().printf("  %-26s %s%n", each, each.description()));
        out().printf("%nNemeses:%n");
        Stream.of(Nemesis.values()).forEach(each -> out().printf("  %-26s %s%n", each, each.description()));
    }

    @Command(name = "check", description = "Checks a run again from its directory, and writes verdict.json.")
    int check(@Parameters(paramLabel = "DIR", description = "The run's directory.") Path directory) {
        return announce(RunCheck.check(new RunFolder(directory)));
    }

    @Command(
            name = "report",
            description = "Writes report.html for each run, and prints the unavailability per fault across all runs.")
    void report(
            @Parameters(paramLabel = "DIR", arity = "1..*", description = "Run directories.") List<Path> directories) {
        List<RunVerdict> verdicts = new ArrayList<>();
        for (Path directory : directories) {
            verdicts.add(checkAndReport(new RunFolder(directory)));
        }
        out().println(UnavailabilityTable.markdown(verdicts));
    }

    private int execute(Schedule schedule, Places places) {
        ChaosRun.execute(
                schedule,
                places.home(),
                places.installations(),
                places.folder(),
                spec.commandLine().getErr()::println);
        return announce(checkAndReport(places.folder()));
    }

    private RunVerdict checkAndReport(RunFolder folder) {
        RunVerdict verdict = RunCheck.check(folder);
        Report.write(folder, verdict);
        spec.commandLine().getErr().println("wrote " + folder.report());
        return verdict;
    }

    private int announce(RunVerdict verdict) {
        verdict.summary().forEach(out()::println);
        return verdict.exitCode();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private static <T> T named(T[] values, String name) {
        return Stream.of(values)
                .filter(value -> value.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException(name + " is unknown; see 'tidemark-chaos list'"));
    }

    private static int fail(Exception failure, CommandLine command) {
        PrintWriter err = command.getErr();
        String name = command.getCommandSpec().qualifiedName();
        err.println(name + ": " + failure.getMessage());
        if (failure instanceof ParameterException || failure instanceof IllegalArgumentException) {
            err.println("  next: " + name + " --help");
            return USAGE;
        }
        if (failure instanceof UncheckedIOException) {
            err.println("  cause: " + failure.getCause());
        } else if (!(failure instanceof IllegalStateException)) {
            failure.printStackTrace(err);
        }
        return BROKEN;
    }
}
