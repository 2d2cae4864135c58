package io.tidemark.cli.group;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.WatchOptions;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark group lag}. */
@Command(
        name = "lag",
        description = {
            "Show how far groups are behind, in records and in seconds.",
            "The seconds are the age of the oldest unread record. Fails if a partition's leader gives no figures.",
            "A queue's lag is its unfinished and undelivered records; its held, delayed and given-up ones are shown too."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark group lag", "  tidemark group lag billing --watch", "  tidemark group lag billing -o json"
        })
final class GroupLag extends GroupSubcommand {
    @Mixin
    private ReportOption output = new ReportOption();

    @Parameters(paramLabel = "GROUP", arity = "0..*", description = "group ids; default: all groups")
    private List<String> named = new ArrayList<>();

    @Mixin
    private WatchOptions watch = new WatchOptions();

    @Override
    int run(Admin admin) {
        watch.run(output.output(), () -> report(admin));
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
        return List.copyOf(askAll(
                        what,
                        groups.keySet(),
                        id -> LagReport.measure(admin.groups(), Objects.requireNonNull(groups.get(id))))
                .values());
    }
}
