package io.tidemark.chaos.report;

import io.tidemark.chaos.check.Finding;
import io.tidemark.chaos.check.GroupTotals;
import io.tidemark.chaos.check.Outage;
import io.tidemark.chaos.check.RunVerdict;
import io.tidemark.chaos.check.TimedHistory;
import io.tidemark.chaos.check.UnavailabilityTable;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.checker.Standing;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Writes {@code report.html}. Throws as {@link RunFolder} does. */
public final class Report {
    private static final int MAX_FAULTS = 300;
    private static final int MAX_FAULTS_NEARBY = 3;

    /** A fault within this time of an anomaly is named beside it. */
    private static final long NEARBY_NANOS = Duration.ofSeconds(5).toNanos();

    private final RunInfo run;
    private final RunVerdict verdict;
    private final List<FaultSpan> faults;
    private final StringBuilder page = new StringBuilder();

    private Report(RunFolder folder, RunVerdict verdict) {
        this.run = folder.run();
        this.verdict = verdict;
        this.faults = folder.faults();
        if (faults.size() != verdict.outages().size()) {
            throw new IllegalArgumentException("the verdict does not match " + folder.root() + ": check the run again");
        }
    }

    /** Renders the folder with its verdict, in place of an earlier page. */
    public static void write(RunFolder folder, RunVerdict verdict) {
        try (InputStream style = Objects.requireNonNull(Report.class.getResourceAsStream("report.css"))) {
            String page = new Report(folder, verdict)
                    .render(folder, new String(style.readAllBytes(), StandardCharsets.UTF_8));
            Files.write(folder.report(), page.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + folder.report(), e);
        }
    }

    private String render(RunFolder folder, String style) {
        String title = verdict.outcome() + ": " + run.scenario() + ", seed " + run.seed();
        page.append("<!doctype html><html lang=en><meta charset=utf-8><link rel=icon href='data:,'>")
                .append("<meta name=viewport content='width=device-width'>")
                .append(Html.element("title", title))
                .append("<style>" + style + "</style>\n<header class=" + verdict.outcome() + ">");
        add("h1", title);
        conclusion();
        page.append("</header>\n");
        overview();
        clients();
        timeline("Timeline", folder);
        if (!verdict.mirror().isEmpty()) {
            timeline("Timeline of the mirror", folder.mirror());
        }
        anomalies();
        unavailability();
        faultList();
        settings();
        return page.append("</html>\n").toString();
    }

    private void timeline(String title, RunFolder of) {
        add("h2", title);
        page.append("<div class=wide>")
                .append(Timeline.draw(run.workload(), TimedHistory.read(of), of.faults(), of.samples(), verdict))
                .append("</div>");
    }

    private void conclusion() {
        add(
                "p",
                switch (verdict.outcome()) {
                    case PASSED -> "The cluster met every guarantee checked in this run.";
                    case FAILED -> "A guarantee was violated in this run:";
                    case INCONCLUSIVE -> "No guarantee was violated, but the run is inconclusive:";
                });
        page.append("<ul>");
        verdict.findings().stream()
                .filter(finding -> finding.illegal() > 0)
                .forEach(finding -> add(
                        "li", finding.meaning() + " (" + finding.kind() + ", " + Html.number(finding.illegal()) + ")"));
        verdict.shortfalls().forEach(shortfall -> add("li", "not enough evidence: " + shortfall));
        page.append("</ul>");
    }

    private void overview() {
        String promise = switch (run.promises().durability()) {
            case ACKS_ALL -> "No record may be lost that was acknowledged with acks=all or read.";
            case ACKS_LEADER -> "This run demands more than Tidemark guarantees: acks=1 records must survive too.";
            case MAY_LOSE -> "The faults of this run exceed what its settings tolerate, so records may be lost.";
        };
        add(
                "p",
                "Clients wrote numbered records to " + run.workload().brokers()
                        + " Tidemark brokers and read them while faults struck. Then all faults were healed, "
                        + "everything was read once more, and the replicas' files were compared. " + promise);
        RunVerdict.Totals totals = verdict.totals();
        page.append(Html.table(
                List.of(
                        "records acknowledged",
                        "records read",
                        "faults",
                        "leader changes",
                        "batches compared",
                        "recovery after heal"),
                List.of(List.of(
                        Html.number(totals.acknowledged()),
                        Html.number(totals.read()),
                        Html.number(totals.faults()),
                        Html.number(totals.leaderChanges()),
                        Html.number(totals.comparedBatches()),
                        Outage.text(totals.recoveryMs())))));
    }

    private void clients() {
        for (GroupTotals group : verdict.groups()) {
            counts("Consumer group " + group.group(), group.counts());
        }
        if (!verdict.queue().isEmpty()) {
            counts("Queue", verdict.queue());
        }
        if (!verdict.transactions().isEmpty()) {
            counts("Transactions", verdict.transactions());
        }
        if (!verdict.racks().isEmpty()) {
            counts("Racks", verdict.racks());
        }
        if (!verdict.quotas().isEmpty()) {
            counts("Quotas", verdict.quotas());
        }
        if (!verdict.tiering().isEmpty()) {
            counts("Tiered storage", verdict.tiering());
        }
        if (!verdict.security().isEmpty()) {
            counts("Security", verdict.security());
        }
        if (!verdict.versions().isEmpty()) {
            counts("Versions", verdict.versions());
        }
        if (!verdict.mirror().isEmpty()) {
            counts("Mirror", verdict.mirror());
        }
        if (!verdict.otherClients().isEmpty()) {
            otherClients();
        }
    }

    private void otherClients() {
        add("h2", "Other clients");
        List<List<String>> rows = verdict.otherClients().stream()
                .map(client -> List.of(
                        client.name(),
                        client.outcome().toString(),
                        Outage.text(client.resumedMs()),
                        client.countsText()))
                .toList();
        page.append(Html.table(List.of("client", "verdict", "resumed after the faults", "counts"), rows));
    }

    private void counts(String title, Map<String, Long> counts) {
        add("h2", title);
        page.append(Html.table(
                List.copyOf(counts.keySet()),
                List.of(counts.values().stream().map(Html::number).toList())));
    }

    private void anomalies() {
        add("h2", "Anomalies");
        add(
                "p",
                verdict.findings().isEmpty()
                        ? "None."
                        : "Illegal ones fail the run. Allowed ones follow from a fault or a client's choice, such as acks=1. "
                                + "7@3 is the record with value 7 at offset 3; op, writer and reader are indexes in history.jsonl. "
                                + "A lost record has the time at which it was written or read: any later fault may be the cause.");
        // Only the first is unfolded: one loss usually shows as many kinds.
        String state = " open";
        for (Finding finding : verdict.findings()) {
            page.append(finding.illegal() > 0 ? "<details class=FAILED" + state + ">" : "<details>");
            state = "";
            add(
                    "summary",
                    finding.kind() + ": " + finding.meaning() + " (" + Html.number(finding.illegal()) + " illegal, "
                            + Html.number(finding.allowed()) + " allowed)");
            page.append("<ol>");
            finding.examples().forEach(this::example);
            page.append("</ol></details>\n");
        }
    }

    private void example(Finding.Example example) {
        page.append("<li>").append(example.standing() == Standing.BAD ? "" : "allowed: ");
        add("b", example.text());
        long timeNanos = example.timeNanos();
        if (timeNanos != Finding.Example.NO_TIME) {
            String nearby = faults.stream()
                    .filter(fault -> fault.beganNanos() - NEARBY_NANOS <= timeNanos
                            && timeNanos <= fault.healedNanos() + NEARBY_NANOS)
                    .limit(MAX_FAULTS_NEARBY)
                    .map(fault -> fault.nemesis() + hosts(fault))
                    .collect(Collectors.joining(", "));
            add("span", "at " + Html.time(timeNanos) + (nearby.isEmpty() ? "" : ", near " + nearby));
        }
        example.evidence().forEach(line -> add("code", line));
    }

    private void unavailability() {
        add("h2", "Unavailability");
        add(
                "p",
                "Time from a fault until every partition had acknowledged a record sent after it. Alone: no other fault was active. Gap: time without an acknowledgement on one partition.");
        page.append(Html.table(UnavailabilityTable.HEADER, UnavailabilityTable.rows(List.of(verdict))));
    }

    private void faultList() {
        add("h2", "Faults");
        List<List<String>> rows = new ArrayList<>();
        for (int i = 0; i < Math.min(faults.size(), MAX_FAULTS); i++) {
            FaultSpan fault = faults.get(i);
            Outage outage = verdict.outages().get(i);
            rows.add(List.of(
                    Html.time(fault.beganNanos()),
                    Html.time(fault.healedNanos()),
                    Outage.text(outage.nextAckMs()),
                    Outage.text(outage.longestGapMs()),
                    fault.nemesis(),
                    hosts(fault) + " " + fault.detail()));
        }
        page.append(Html.table(List.of("from", "to", "next ack", "longest gap", "fault", "hosts and detail"), rows));
        if (rows.size() < faults.size()) {
            add("p", Html.number(faults.size() - rows.size()) + " more are in faults.jsonl.");
        }
    }

    private void settings() {
        add("h2", "Settings");
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("producers", run.workload().producers().toString()));
        rows.add(List.of("consumers", run.workload().consumers().toString()));
        run.workload().topicConfigs().forEach((key, value) -> rows.add(List.of("topic " + key, value)));
        run.settings().forEach((key, value) -> rows.add(List.of(key, value)));
        page.append(Html.table(List.of("setting", "value"), rows));
    }

    private static String hosts(FaultSpan fault) {
        return fault.hosts().isEmpty() ? "" : " " + fault.hosts();
    }

    private void add(String element, String content) {
        page.append(Html.element(element, content)).append('\n');
    }
}
