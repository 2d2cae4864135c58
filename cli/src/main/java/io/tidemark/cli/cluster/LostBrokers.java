package io.tidemark.cli.cluster;

import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.ClusterHealth.Kind;
import io.tidemark.client.admin.ClusterHealth.Problem;
import io.tidemark.client.net.Metadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A cluster's problems, divided into lost brokers, what follows from those, and the rest. One lost broker puts every partition that it holds
 * in trouble, and a reader must not take that for as many things to repair. Pure.
 *
 * @param causes the brokers that are down or do not respond
 * @param effects the partitions that lack only replicas on those brokers
 */
public record LostBrokers(List<Problem> causes, List<Problem> effects, List<Problem> others) {
    public static final Set<Kind> KINDS = Set.of(Kind.BROKER_MISSING, Kind.BROKER_SILENT, Kind.BROKER_UNRESPONSIVE);

    private static final Set<Kind> OF_PARTITIONS = Set.of(Kind.OFFLINE, Kind.UNDER_MIN_ISR, Kind.UNDER_REPLICATED);

    /** @param metadata against which the partitions were checked */
    public static LostBrokers of(List<Problem> problems, Metadata metadata) {
        List<Problem> causes =
                problems.stream().filter(each -> KINDS.contains(each.kind())).toList();
        Set<String> lost = causes.stream().map(Problem::subject).collect(Collectors.toSet());
        List<Problem> effects = new ArrayList<>();
        List<Problem> others = new ArrayList<>();
        for (Problem problem : problems) {
            if (!KINDS.contains(problem.kind())) {
                boolean follows = partitionOf(problem, metadata)
                        .filter(partition -> lacksOnly(lost, partition, problem.kind()))
                        .isPresent();
                (follows ? effects : others).add(problem);
            }
        }
        return new LostBrokers(causes, effects, others);
    }

    private static Optional<Metadata.Partition> partitionOf(Problem problem, Metadata metadata) {
        if (!OF_PARTITIONS.contains(problem.kind())) {
            return Optional.empty();
        }
        int slash = problem.subject().lastIndexOf('/');
        return Optional.ofNullable(
                        slash < 0
                                ? null
                                : metadata.topics().get(problem.subject().substring(0, slash)))
                .map(topic ->
                        topic.partitions().get(Integer.valueOf(problem.subject().substring(slash + 1))));
    }

    private static boolean lacksOnly(Set<String> lost, Metadata.Partition partition, Kind kind) {
        if (kind == Kind.OFFLINE) {
            // Without a leader no replica can catch up, so only those that could lead count.
            List<Integer> candidates = new ArrayList<>(partition.isr());
            candidates.addAll(partition.eligible());
            return partition.isOffline() && areAll(lost, candidates);
        }
        List<Integer> lacking = new ArrayList<>(partition.replicas());
        lacking.removeAll(partition.isr());
        lacking.removeAll(partition.adding());
        return areAll(lost, lacking);
    }

    private static boolean areAll(Set<String> lost, List<Integer> brokers) {
        return !brokers.isEmpty() && brokers.stream().allMatch(id -> lost.contains(id.toString()));
    }

    /** Such as "broker 2 is down, which affects 142 partitions"; empty if no partition's problem follows from a lost broker. */
    public Optional<String> summary() {
        if (effects.isEmpty()) {
            return Optional.empty();
        }
        List<String> ids = causes.stream()
                .map(Problem::subject)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .toList();
        boolean areDown = causes.stream().allMatch(cause -> cause.kind() == Kind.BROKER_MISSING);
        String cause = ids.size() == 1
                ? "broker " + ids.getFirst() + (areDown ? " is down" : " does not respond")
                : "brokers " + String.join(", ", ids) + (areDown ? " are down" : " do not respond");
        long offline =
                effects.stream().filter(each -> each.kind() == Kind.OFFLINE).count();
        return Optional.of(cause + ", which affects " + count(effects.size(), "partition")
                + (offline == 0 ? "" : " (" + Units.count(offline) + " offline)")
                + (others.isEmpty() ? "" : "; " + count(others.size(), "other problem")));
    }

    private static String count(int number, String thing) {
        return Units.count(number) + " " + thing + (number == 1 ? "" : "s");
    }
}
