package io.tidemark.chaos.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * What came of a run: {@code verdict.json}.
 *
 * @param shortfalls why the run proves too little, if it does
 * @param findings the kinds of anomalies that occurred, illegal ones first
 * @param outages one for each fault, in the order in which they began
 * @param groups none in a run without consumer groups
 * @param transactions counts by what they count; none in a run without transactions
 * @param otherClients none in a run without them
 * @param racks where consumers got their bytes; none in a run without racks
 * @param quotas how long clients were throttled; none in a run without quotas
 * @param tiering how much the tier was used; none in a run without it
 * @param mirror what was copied, and under which faults; none in a run without a mirror
 * @param sendfile how much brokers sent from files; none in a run without Kafka's clients
 * @param security what was encrypted and refused; none in a run in plaintext
 * @param versions what each version did; none in a run with one
 * @param queue what happened to its records and members; none in a run without one
 */
public record RunVerdict(
        Outcome outcome,
        List<String> shortfalls,
        Totals totals,
        List<Finding> findings,
        List<Outage> outages,
        List<GroupTotals> groups,
        Map<String, Long> transactions,
        List<ClientVerdict> otherClients,
        Map<String, Long> racks,
        Map<String, Long> quotas,
        Map<String, Long> tiering,
        Map<String, Long> mirror,
        Map<String, Long> sendfile,
        Map<String, Long> security,
        Map<String, Long> versions,
        Map<String, Long> queue) {
    /** Copies the lists. */
    public RunVerdict {
        shortfalls = List.copyOf(shortfalls);
        findings = List.copyOf(findings);
        outages = List.copyOf(outages);
        groups = List.copyOf(Objects.requireNonNullElse(groups, List.of()));
        transactions =
                Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(transactions, Map.of())));
        otherClients = List.copyOf(Objects.requireNonNullElse(otherClients, List.of()));
        racks = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(racks, Map.of())));
        quotas = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(quotas, Map.of())));
        tiering = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(tiering, Map.of())));
        mirror = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(mirror, Map.of())));
        sendfile = Map.copyOf(Objects.requireNonNullElse(sendfile, Map.of()));
        security = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(security, Map.of())));
        versions = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(versions, Map.of())));
        queue = Collections.unmodifiableMap(new LinkedHashMap<>(Objects.requireNonNullElse(queue, Map.of())));
    }

    /** An illegal anomaly fails a run however little else happened in it. */
    public enum Outcome {
        PASSED,
        FAILED,
        INCONCLUSIVE
    }

    /**
     * How much there was to judge.
     *
     * @param acknowledged records, with acks=all or acks=1
     * @param read records, counted each time that a consumer was given one
     * @param comparedBatches batches read from the files of all replicas
     * @param recoveryMs from the final heal until all partitions were in sync and writable, or {@link Outage#NEVER}
     */
    public record Totals(
            long acknowledged, long read, int faults, int leaderChanges, long comparedBatches, long recoveryMs) {}

    /** 0 passed, 1 failed, 2 inconclusive. */
    public int exitCode() {
        return switch (outcome) {
            case PASSED -> 0;
            case FAILED -> 1;
            case INCONCLUSIVE -> 2;
        };
    }

    /** The kinds that fail the run. */
    public List<String> illegalKinds() {
        return findings.stream()
                .filter(finding -> finding.illegal() > 0)
                .map(Finding::kind)
                .toList();
    }

    /** A few lines for a terminal. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "%s: %,d records acknowledged, %,d read, %d faults, %d leader changes, recovery %s",
                outcome,
                totals.acknowledged(),
                totals.read(),
                totals.faults(),
                totals.leaderChanges(),
                Outage.text(totals.recoveryMs())));
        groups.forEach(group -> lines.add("  " + group.summary()));
        addCounts(lines, "queue", queue);
        addCounts(lines, "transactions", transactions);
        addCounts(lines, "racks", racks);
        addCounts(lines, "quotas", quotas);
        addCounts(lines, "tiering", tiering);
        addCounts(lines, "mirror", mirror);
        addCounts(lines, "sendfile", sendfile);
        addCounts(lines, "security", security);
        addCounts(lines, "versions", versions);
        otherClients.forEach(client -> lines.add("  " + client.summary()));
        for (Finding finding : findings) {
            if (finding.illegal() > 0) {
                lines.add("  " + finding.kind() + " (" + finding.illegal() + "): " + finding.meaning());
                finding.examples().stream().limit(1).forEach(example -> lines.add("    " + example.text()));
            }
        }
        findings.stream()
                .filter(finding -> finding.allowed() > 0)
                .forEach(finding -> lines.add(
                        "  allowed: " + finding.kind() + " (" + finding.allowed() + "): " + finding.meaning()));
        shortfalls.forEach(shortfall -> lines.add("  not enough evidence: " + shortfall));
        return lines;
    }

    private static void addCounts(List<String> lines, String name, Map<String, Long> counts) {
        if (!counts.isEmpty()) {
            lines.add("  " + new GroupTotals(name, counts).summary());
        }
    }
}
