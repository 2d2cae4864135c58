package io.tidemark.cli.console.cluster;

import io.tidemark.cli.cluster.LostBrokers;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterHealth.Kind;
import io.tidemark.client.admin.ClusterHealth.Problem;
import io.tidemark.client.net.Metadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The verdict of {@code cluster health} in words: its problems by kind, each with what to do. */
record Verdict(Status status, String summary, List<Group> groups) {
    private static final Advice OFFLINE = new Advice(
            "Partition offline",
            "It can be neither read nor written. Bring back a broker that was in sync:",
            "tidemark partition list --offline");
    private static final Advice UNDER_MIN_ISR = new Advice(
            "Too few replicas for acks=all",
            "Nothing is committed until a missing replica is back:",
            "tidemark partition list --under-min-isr");
    private static final Advice UNDER_REPLICATED = new Advice(
            "Replica out of sync",
            "It rejoins by itself once its broker runs and has caught up. Postpone maintenance until then:",
            "tidemark partition list --under-replicated");
    private static final Advice DISK_LOW = new Advice(
            "Disk almost full", "Shorten retention, add space or move replicas:", "tidemark broker log-dirs");
    private static final Advice DISAGREEMENT = new Advice(
            "Brokers disagree", "This is normal just after a change. If it lasts, see the broker's log.", "");

    private static final int EXAMPLES = 3;

    /** @param more how many problems the examples leave out; empty for none */
    record Group(Status status, List<String> examples, String more, Advice advice) {}

    /** @param command empty if the problems' own texts name it */
    record Advice(String heading, String action, String command) {}

    /** In place of a verdict that may no longer hold. */
    static Verdict unknown(ClusterHealth last) {
        return new Verdict(
                Status.neutral("Unknown"),
                "The cluster cannot be checked now. The last check found "
                        + (last.isHealthy()
                                ? "no problem"
                                : Figures.count(last.problems().size(), "problem")) + ".",
                List.of());
    }

    /**
     * @param metadata against which the partitions were checked
     * @param outages may name a broker that the health does not: one that has only just failed, or that has no replicas
     */
    static Verdict of(ClusterHealth health, Metadata metadata, Collection<Outage> outages) {
        List<Problem> unmentioned = unmentioned(health, outages);
        LostBrokers lost = LostBrokers.of(
                Stream.concat(health.problems().stream(), unmentioned.stream()).toList(), metadata);
        List<Group> groups = new ArrayList<>();
        add(groups, lost.causes(), Status.Level.BAD, "");
        add(groups, lost.effects(), Status.Level.BAD, "As a result: ");
        add(groups, lost.others(), Status.Level.BAD, "");
        add(groups, health.warnings(), Status.Level.WARNING, "");
        if (!health.isHealthy()) {
            int count = health.problems().size() + unmentioned.size();
            return new Verdict(
                    Status.bad("Not healthy"),
                    lost.summary()
                            .map(cause -> Character.toUpperCase(cause.charAt(0)) + cause.substring(1) + ".")
                            .orElse(Figures.count(count, "problem") + "."
                                    + (count > 1 ? " Start with the first." : "")),
                    groups);
        }
        return outages.isEmpty()
                ? new Verdict(
                        Status.good("Healthy"),
                        "All brokers respond, and every partition that you may see has a leader and all its replicas in sync.",
                        groups)
                : new Verdict(
                        Status.warning("Needs attention"),
                        "The last check found no partition affected, of those that you may see.",
                        groups);
    }

    private static List<Problem> unmentioned(ClusterHealth health, Collection<Outage> outages) {
        Set<String> mentioned = Stream.concat(
                        health.problems().stream().filter(problem -> LostBrokers.KINDS.contains(problem.kind())),
                        health.warnings().stream().filter(warning -> warning.kind() == Kind.BROKER_GONE))
                .map(Problem::subject)
                .collect(Collectors.toSet());
        return outages.stream()
                .map(outage -> new Problem(
                        Kind.BROKER_MISSING,
                        Integer.toString(outage.brokerId()),
                        "broker " + outage.brokerId() + " " + outage.state()))
                .filter(problem -> !mentioned.contains(problem.subject()))
                .toList();
    }

    private static void add(List<Group> groups, List<Problem> problems, Status.Level level, String prefix) {
        Map<Kind, List<Problem>> byKind =
                problems.stream().collect(Collectors.groupingBy(Problem::kind, TreeMap::new, Collectors.toList()));
        byKind.forEach((kind, all) -> {
            Advice advice = advice(kind, all.getFirst().subject());
            groups.add(new Group(
                    new Status(
                            level,
                            prefix + advice.heading + (all.size() > 1 ? " (" + Units.count(all.size()) + ")" : "")),
                    all.stream().limit(EXAMPLES).map(Problem::text).toList(),
                    all.size() > EXAMPLES ? Units.count(all.size() - EXAMPLES) : "",
                    advice));
        });
    }

    /** The first step of each one's runbook. */
    private static Advice advice(Kind kind, String subject) {
        return switch (kind) {
            case BROKER_MISSING -> ofMissingBroker(subject);
            case BROKER_SILENT, BROKER_UNRESPONSIVE ->
                new Advice("Broker does not respond", "Check the network to it, then its disks and its log.", "");
            case BROKER_SLOW ->
                new Advice(
                        "Slow broker", "Check its disks, CPU and network. It returns by itself once it keeps up.", "");
            case NO_CONTROLLER ->
                new Advice("No controller", "Check ZooKeeper. Leaders keep serving, but no failure is handled.", "");
            case OFFLINE -> OFFLINE;
            case UNDER_MIN_ISR -> UNDER_MIN_ISR;
            case UNDER_REPLICATED -> UNDER_REPLICATED;
            case DISK_LOW -> DISK_LOW;
            case OVER_CAPACITY -> new Advice("Too many replicas", "Add a broker, or rebalance under Moves.", "");
            case DISAGREEMENT -> DISAGREEMENT;
            case COORDINATOR_UNAVAILABLE -> new Advice("Coordinator unavailable", "See the broker's log.", "");
            case HANGING_TRANSACTION ->
                new Advice("Hanging transaction", "Readers of committed records wait until it is aborted.", "");
            case CLOCK_DISAGREES -> new Advice("Clocks disagree", "Check the machine's time service.", "");
            case LIMIT_REACHED -> new Advice("Limit reached", "Clients shows who uses the brokers most.", "");
            case TOKEN_KEYS_UNAVAILABLE ->
                new Advice("Token keys unavailable", "Check the issuer and the way to it.", "");
            case KEYTAB_UNUSABLE -> new Advice("Keytab unusable", "Restore it before the broker restarts.", "");
            case WEAK_INTERNAL_TOPIC, REPLACED_INTERNAL_TOPIC -> new Advice("Internal topic at risk", "", "");
            case LISTENER_MISSING -> new Advice("Listener missing", "", "");
            case TIER_STORE_FAILING, TIER_STORE_UNINITIALIZED, TIER_NO_STORE -> ofTier("Tiered storage unavailable");
            case TIER_STUCK, TIER_FENCED, TIER_WAITING -> ofTier("Tier out of service");
            case TIER_UPLOAD_LAG, TIER_OLD_PURGE -> ofTier("Tiered storage behind");
            case MIRROR_STOPPED, MIRROR_STALLED, MIRROR_SKIPPED, MIRROR_PROBLEM -> ofLink("Mirror incomplete");
            case MIRROR_SOURCE_IN_USE -> ofLink("Source still in use");
            case COORDINATOR_STATE_UNREADABLE, COORDINATOR_HANDED_OVER ->
                new Advice("Coordinator cannot load everything", "See the broker's log.", "");
            case MARK_UNWRITABLE -> new Advice("Cannot write its mark", "", "");
            case CLEANUP_PAUSED, CLEANUP_OVERDUE -> new Advice("Retention and compaction paused", "", "");
            case DELETIONS_WAITING, REPLICA_OUTDATED -> new Advice("Replica lacks deletions", "", "");
            case REPLICAS_DIFFER -> new Advice("Replicas differ", "", "");
            case OFFSET_BEYOND_END -> new Advice("Group's offset beyond the end", "", "");
            case DEAD_LETTERS_STALLED -> new Advice("Dead letters stalled", "", "");
            case QUEUE_AT_LIMIT -> new Advice("Queue at its limit", "", "");
            case LOG_CORRUPT -> new Advice("Corrupt log", "", "");
            case AUTOPILOT_STUCK, AUTOPILOT_HELD -> new Advice("Autopilot cannot repair", "", "");
            case BROKER_GONE -> new Advice("Broker gone", "", "");
            case SILENCE_TIMEOUT_UNUSED -> new Advice("Silence timeout unused", "", "");
            case OTHER -> new Advice("Reported by a newer broker", "", "");
        };
    }

    private static Advice ofMissingBroker(String id) {
        return new Advice(
                "Broker down",
                "Start it again; its log says why it stopped. If it will never return, and Autopilot shows no"
                        + " rebuild to come, give its replicas to others:",
                "tidemark broker decommission " + id);
    }

    private static Advice ofLink(String heading) {
        return new Advice(heading, "See Mirrors, or the state of each partition:", "tidemark mirror status");
    }

    private static Advice ofTier(String heading) {
        return new Advice(heading, "See the state of the store and of each partition:", "tidemark tier status");
    }
}
