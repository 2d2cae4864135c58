package io.tidemark.cli.console.cluster;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterHealth.Kind;
import io.tidemark.client.admin.ClusterHealth.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The verdict of {@code cluster health} in words: its problems by kind, each with what to do. */
record Verdict(Status status, String summary, List<Group> groups) {
    private static final int EXAMPLES = 3;

    /** A lost broker comes first, because it is the cause of the rest. */
    private static final Comparator<Kind> ORDER = Comparator.<Kind, Boolean>comparing(kind ->
                    kind != Kind.BROKER_MISSING && kind != Kind.BROKER_SILENT && kind != Kind.BROKER_UNRESPONSIVE)
            .thenComparing(Comparator.naturalOrder());

    /** @param more how many problems the examples leave out; empty for none */
    record Group(Status status, List<String> examples, String more, Advice advice) {}

    /** @param command empty if the problems' own texts name it */
    record Advice(String heading, String action, String command) {}

    static Verdict of(ClusterHealth health) {
        List<Group> groups = new ArrayList<>();
        add(groups, health.problems(), Status.Level.BAD);
        add(groups, health.warnings(), Status.Level.WARNING);
        return health.isHealthy()
                ? new Verdict(
                        Status.good("Healthy"),
                        "All brokers respond, and every partition that you may see has a leader and all its replicas in sync.",
                        groups)
                : new Verdict(
                        Status.bad("Not healthy"),
                        Figures.count(health.problems().size(), "problem") + ". Start with the first.",
                        groups);
    }

    private static void add(List<Group> groups, List<Problem> problems, Status.Level level) {
        Map<Kind, List<Problem>> byKind = problems.stream()
                .collect(Collectors.groupingBy(Problem::kind, () -> new TreeMap<>(ORDER), Collectors.toList()));
        byKind.forEach((kind, all) -> {
            Advice advice = advice(kind, all.get(0).subject());
            groups.add(new Group(
                    new Status(level, advice.heading + (all.size() > 1 ? " (" + Units.count(all.size()) + ")" : "")),
                    all.stream().limit(EXAMPLES).map(Problem::text).toList(),
                    all.size() > EXAMPLES ? Units.count(all.size() - EXAMPLES) : "",
                    advice));
        });
    }

    /** The first step of each one's runbook. */
    private static Advice advice(Kind kind, String subject) {
        return switch (kind) {
            case BROKER_MISSING ->
                new Advice(
                        "Broker down",
                        "Start it again; its log says why it stopped. Only if it will never return, give its replicas to others:",
                        "tidemark broker decommission " + subject);
            case BROKER_SILENT, BROKER_UNRESPONSIVE ->
                new Advice("Broker does not respond", "Check the network to it, then its disks and its log.", "");
            case NO_CONTROLLER ->
                new Advice("No controller", "Check ZooKeeper. Leaders keep serving, but no failure is handled.", "");
            case OFFLINE ->
                new Advice(
                        "Partition offline",
                        "It can be neither read nor written. Bring back a broker that was in sync:",
                        "tidemark partition list --offline");
            case UNDER_MIN_ISR ->
                new Advice(
                        "Too few replicas for acks=all",
                        "Nothing is committed until a missing replica is back:",
                        "tidemark partition list --under-min-isr");
            case UNDER_REPLICATED ->
                new Advice(
                        "Replica out of sync",
                        "It rejoins by itself once its broker runs and has caught up. Postpone maintenance until then:",
                        "tidemark partition list --under-replicated");
            case DISK_LOW ->
                new Advice(
                        "Disk almost full",
                        "Shorten retention, add space or move replicas:",
                        "tidemark broker log-dirs");
            case OVER_CAPACITY -> new Advice("Too many replicas", "Add a broker, or rebalance under Moves.", "");
            case DISAGREEMENT ->
                new Advice(
                        "Brokers disagree",
                        "This is normal just after a change. If it lasts, see the broker's log.",
                        "");
            case COORDINATOR_UNAVAILABLE -> new Advice("Coordinator unavailable", "See the broker's log.", "");
            case HANGING_TRANSACTION ->
                new Advice("Hanging transaction", "Readers of committed records wait until it is aborted.", "");
            case CLOCK_DISAGREES -> new Advice("Clocks disagree", "Check the machine's time service.", "");
            case LIMIT_REACHED -> new Advice("Limit reached", "Clients shows who uses the brokers most.", "");
            case TOKEN_KEYS_UNAVAILABLE ->
                new Advice("Token keys unavailable", "Check the issuer and the way to it.", "");
            case WEAK_INTERNAL_TOPIC, REPLACED_INTERNAL_TOPIC -> new Advice("Internal topic at risk", "", "");
            case LISTENER_MISSING -> new Advice("Listener missing", "", "");
            case OTHER -> new Advice("Reported by a newer broker", "", "");
        };
    }
}
