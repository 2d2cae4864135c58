package io.tidemark.cli.clients;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.WatchOptions;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ClusterUsage;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark client top}. */
@Command(
        name = "top",
        description = {
            "Show the busiest clients, and why they are throttled.",
            "The figures are averages over the last seconds, summed over the brokers. A broker that gives none is named."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark client top --watch",
            "  tidemark client top --throttled --per-broker",
            "  tidemark client top --broker 2 --sort time -o json"
        })
final class ClientTop implements Callable<Integer> {
    private static final int TABLE_ROWS = 20;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Option(names = "--broker", paramLabel = "ID", split = ",", description = "broker ids; default: all brokers")
    private Set<Integer> brokers = new TreeSet<>();

    @Option(names = "--per-broker", description = "one row for each client on each broker; default: sums")
    private boolean perBroker;

    @Option(names = "--throttled", description = "only clients that are throttled; default: all")
    private boolean throttledOnly;

    @Option(
            names = "--sort",
            paramLabel = "FIGURE",
            defaultValue = "bytes",
            description = "bytes (in and out), in, out, requests, time or throttled; default ${DEFAULT-VALUE}")
    private ClusterUsage.Order order = ClusterUsage.Order.BYTES;

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "N",
            description = "show at most this many rows; default: " + TABLE_ROWS + " in a table, otherwise all")
    private @Nullable Integer limit;

    @Override
    public Integer call() {
        int maxRows = limit != null ? limit : output.output().isForPrograms() ? Integer.MAX_VALUE : TABLE_ROWS;
        if (maxRows < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--limit must be at least 1, not " + maxRows);
        }
        return cluster.talk(admin -> {
            watch.run(output.output(), () -> report(admin, maxRows));
            return ExitCode.OK;
        });
    }

    private void report(Admin admin, int maxRows) {
        ClusterUsage usage = cluster.answer("cannot get the usage of clients", admin.surveyUsage(brokers));
        List<ClusterUsage.Row> rows = (perBroker ? usage.perBroker(order) : usage.summed(order))
                .stream()
                        .filter(row ->
                                !throttledOnly || !row.usage().throttledBy().isEmpty())
                        .toList();
        UsageReport.print(output.output(), usage, rows, maxRows);
    }
}
