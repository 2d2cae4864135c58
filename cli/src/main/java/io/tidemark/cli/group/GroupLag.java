package io.tidemark.cli.group;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import io.tidemark.client.admin.PartitionLag;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark group lag}. */
@Command(
        name = "lag",
        description = {
            "Show how far groups are behind, in records and in seconds.",
            "The seconds are the age of the oldest unread record. Fails if a partition's leader gives no figures."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark group lag", "  tidemark group lag billing --watch", "  tidemark group lag billing -o json"
        })
final class GroupLag extends GroupSubcommand {
    @Mixin
    private ReportOption output = new ReportOption();

    @Parameters(paramLabel = "GROUP", arity = "0..*", description = "group ids; default: all groups")
    private List<String> named = new ArrayList<>();

    @Option(names = "--watch", description = "print the report repeatedly until interrupted; default: once")
    private boolean watch;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "2s",
            description = "pause between the reports of --watch; default ${DEFAULT-VALUE}")
    private int intervalSeconds;

    @Override
    int run(Admin admin) {
        if (intervalSeconds < 1) {
            throw new CommandFailure(ExitCode.USAGE, "--interval must be at least 1 second");
        }
        if (!watch) {
            report(admin);
            return ExitCode.OK;
        }
        while (!System.out.checkError()) {
            output.output().remark("--- " + Instant.ofEpochMilli(new SystemClock().wallMs()));
            try {
                report(admin);
            } catch (CommandFailure e) {
                // A watch outlasts outages, and may start before its group exists.
                output.output().note(String.valueOf(e.getMessage()));
            }
            Pause.rest(Duration.ofSeconds(intervalSeconds));
        }
        return ExitCode.OK;
    }

    private void report(Admin admin) {
        GroupList list = named.isEmpty()
                ? cluster.answer("cannot list groups", admin.groups().list())
                : new GroupList(List.of(), List.of(), true);
        SortedSet<String> ids = new TreeSet<>(named);
        list.groups().forEach(each -> ids.add(each.group()));
        List<LagReport> reports = measure(admin, ids);
        if (list.problems().isEmpty() || !output.output().isForPrograms()) {
            LagReport.print(output.output(), reports);
        }
        requireComplete(list, output.output());
        long failures = reports.stream().mapToLong(LagReport::failures).sum();
        if (failures > 0) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "the totals are incomplete: no figures for " + failures + " of the partitions",
                    "check tidemark cluster health, then retry");
        }
    }

    private List<LagReport> measure(Admin admin, SortedSet<String> ids) {
        Function<String, String> what = id -> "cannot get the lag of group " + id;
        SortedMap<String, GroupDescription> groups = new TreeMap<>();
        askAll(what, ids, admin.groups()::describe).forEach((id, found) -> {
            // A listed group may have been deleted since.
            if (found.isEmpty() && !named.isEmpty()) {
                throw noGroup(what.apply(id));
            }
            found.ifPresent(group -> groups.put(id, group));
        });
        Map<String, List<PartitionLag>> lags = askAll(what, groups.keySet(), admin.groups()::lag);
        List<LagReport> reports = new ArrayList<>();
        groups.forEach((id, group) -> reports.add(LagReport.of(group, lags.getOrDefault(id, List.of()))));
        return reports;
    }
}
