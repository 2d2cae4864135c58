package io.tidemark.sim.cli;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.sim.autopilot.AutopilotCoverage;
import io.tidemark.sim.groups.Coverage;
import io.tidemark.sim.mirror.MirrorCoverage;
import io.tidemark.sim.queue.QueueCoverage;
import io.tidemark.sim.run.RunCounts;
import io.tidemark.sim.run.RunReport;
import io.tidemark.sim.run.RunResult;
import io.tidemark.sim.run.SeedResult;
import io.tidemark.sim.tier.TierCoverage;
import io.tidemark.sim.txn.TxnCoverage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What came of many runs, for people and for programs. */
final class ReportText {
    private static final double MS_PER_S = 1_000;

    private ReportText() {}

    /** Some lines for a person. */
    static List<String> text(RunReport report, List<String> missed) {
        RunCounts sum = report.sum();
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "%d runs in %.1f s, %.1f runs/s; %d clean, %d with violations, %d not judged",
                report.runs(),
                report.elapsed().toMillis() / MS_PER_S,
                report.runsPerSecond(),
                report.runs() - report.violations().size() - sum.judged().unfinished(),
                report.violations().size(),
                sum.judged().unfinished()));
        lines.add(String.format(
                Locale.ROOT,
                "mean per run: %.0f events, %.1f records sent, %.1f acknowledged, %.2f excused, %.1f read at followers",
                report.mean(sum.events()),
                report.mean(sum.sent()),
                report.mean(sum.acknowledged()),
                report.mean(sum.excused()),
                report.mean(sum.fromFollowers())));
        lines.add(String.format(
                Locale.ROOT,
                "              %.2f crashes, %.2f network cuts, %.2f other faults, %.2f leader changes",
                report.mean(sum.crashes()),
                report.mean(sum.cuts()),
                report.mean(sum.otherFaults()),
                report.mean(sum.leaderChanges())));
        addCounts(lines, sum.groups(), Coverage.values(), Coverage::text);
        addCounts(lines, sum.transactions(), TxnCoverage.values(), TxnCoverage::text);
        addCounts(lines, sum.queues(), QueueCoverage.values(), QueueCoverage::text);
        addCounts(lines, sum.tiers(), TierCoverage.values(), TierCoverage::text);
        addCounts(lines, sum.mirrors(), MirrorCoverage.values(), MirrorCoverage::text);
        addCounts(lines, sum.autopilot(), AutopilotCoverage.values(), AutopilotCoverage::text);
        if (sum.quotas().runs() > 0) {
            lines.add("in all: " + sum.quotas().runs() + " runs with quotas, "
                    + sum.quotas().throttledProduce() + " with a throttled produce, "
                    + sum.quotas().throttledFetch() + " with a throttled fetch");
        }
        lines.addAll(JudgedText.text(sum.judged(), report.runs()));
        missed.forEach(floor -> lines.add("too little: " + floor));
        return lines;
    }

    private static <K> void addCounts(
            List<String> lines, SortedMap<K, Long> counts, K[] kinds, Function<K, String> text) {
        if (!counts.isEmpty()) {
            lines.add("in all: "
                    + Stream.of(kinds)
                            .map(what -> counts.getOrDefault(what, 0L) + " " + text.apply(what))
                            .collect(Collectors.joining(", ")));
        }
    }

    /** One object for a program. */
    static JsonObject json(RunReport report, List<String> missed) {
        JsonObject json = new JsonObject();
        json.addProperty("runs", report.runs());
        json.addProperty("elapsedMs", report.elapsed().toMillis());
        json.addProperty("runsPerSecond", report.runsPerSecond());
        JsonObject means = new JsonObject();
        sums(report.sum()).forEach((name, sum) -> means.addProperty(name, report.mean(sum)));
        json.add("means", means);
        JsonObject groups = new JsonObject();
        report.sum().groups().forEach((what, count) -> groups.addProperty(what.name(), count));
        json.add("groups", groups);
        JsonObject transactions = new JsonObject();
        report.sum().transactions().forEach((what, count) -> transactions.addProperty(what.name(), count));
        json.add("transactions", transactions);
        JsonObject queues = new JsonObject();
        report.sum().queues().forEach((what, count) -> queues.addProperty(what.name(), count));
        json.add("queues", queues);
        JsonObject tiers = new JsonObject();
        report.sum().tiers().forEach((what, count) -> tiers.addProperty(what.name(), count));
        json.add("tiers", tiers);
        JsonObject mirrors = new JsonObject();
        report.sum().mirrors().forEach((what, count) -> mirrors.addProperty(what.name(), count));
        json.add("mirrors", mirrors);
        JsonObject autopilot = new JsonObject();
        report.sum().autopilot().forEach((what, count) -> autopilot.addProperty(what.name(), count));
        json.add("autopilot", autopilot);
        JsonObject quotas = new JsonObject();
        quotas.addProperty("runs", report.sum().quotas().runs());
        quotas.addProperty("throttledProduce", report.sum().quotas().throttledProduce());
        quotas.addProperty("throttledFetch", report.sum().quotas().throttledFetch());
        json.add("quotas", quotas);
        JudgedText.addTo(json, report.sum().judged());
        JsonArray violations = new JsonArray();
        report.violations().forEach(found -> violations.add(violation(found)));
        json.add("violations", violations);
        JsonArray floors = new JsonArray();
        missed.forEach(floors::add);
        json.add("missed", floors);
        return json;
    }

    private static SortedMap<String, Long> sums(RunCounts sum) {
        SortedMap<String, Long> sums = new TreeMap<>();
        sums.put("events", sum.events());
        sums.put("sent", sum.sent());
        sums.put("acknowledged", sum.acknowledged());
        sums.put("crashes", sum.crashes());
        sums.put("cuts", sum.cuts());
        sums.put("otherFaults", sum.otherFaults());
        sums.put("leaderChanges", sum.leaderChanges());
        sums.put("excused", sum.excused());
        sums.put("unjudged", sum.unjudged());
        sums.put("fromFollowers", sum.fromFollowers());
        return sums;
    }

    private static JsonObject violation(SeedResult found) {
        JsonObject json = new JsonObject();
        json.addProperty("seed", found.seed());
        if (found.result() instanceof RunResult.Violated violated) {
            json.addProperty("invariant", violated.invariant());
            json.addProperty("message", violated.message());
        }
        return json;
    }
}
