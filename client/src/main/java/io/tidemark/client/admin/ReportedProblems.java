package io.tidemark.client.admin;

import io.tidemark.model.Finding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Turns the brokers' own findings into problems. Equal findings about the same subject become one problem. */
final class ReportedProblems {
    private ReportedProblems() {}

    static List<ClusterHealth.Problem> of(SortedMap<Integer, List<Finding>> byBroker) {
        Map<Finding, List<String>> reporters = new LinkedHashMap<>();
        byBroker.forEach((id, findings) -> findings.forEach(finding ->
                reporters.computeIfAbsent(finding, first -> new ArrayList<>()).add(Integer.toString(id))));
        List<ClusterHealth.Problem> problems = new ArrayList<>();
        reporters.forEach((finding, ids) -> {
            if (finding.subject().isEmpty()) {
                ids.forEach(id -> problems.add(problem(finding, id, List.of(id))));
            } else {
                problems.add(problem(finding, finding.subject(), ids));
            }
        });
        return problems;
    }

    private static ClusterHealth.Problem problem(Finding finding, String subject, List<String> brokerIds) {
        String brokers = (brokerIds.size() == 1 ? "broker " : "brokers ") + String.join(", ", brokerIds);
        return new ClusterHealth.Problem(kind(finding.kind()), subject, brokers + ": " + finding.text());
    }

    private static ClusterHealth.Kind kind(Finding.Kind kind) {
        return switch (kind) {
            case CLOCK_DISAGREES -> ClusterHealth.Kind.CLOCK_DISAGREES;
            case LIMIT_REACHED -> ClusterHealth.Kind.LIMIT_REACHED;
            case HANGING_TRANSACTION -> ClusterHealth.Kind.HANGING_TRANSACTION;
            case COORDINATOR_UNAVAILABLE -> ClusterHealth.Kind.COORDINATOR_UNAVAILABLE;
            case WEAK_INTERNAL_TOPIC -> ClusterHealth.Kind.WEAK_INTERNAL_TOPIC;
            case REPLACED_INTERNAL_TOPIC -> ClusterHealth.Kind.REPLACED_INTERNAL_TOPIC;
            case TOKEN_KEYS_UNAVAILABLE -> ClusterHealth.Kind.TOKEN_KEYS_UNAVAILABLE;
            case LISTENER_MISSING -> ClusterHealth.Kind.LISTENER_MISSING;
            case TIER_STORE_FAILING -> ClusterHealth.Kind.TIER_STORE_FAILING;
            case TIER_STORE_UNINITIALIZED -> ClusterHealth.Kind.TIER_STORE_UNINITIALIZED;
            case TIER_STUCK -> ClusterHealth.Kind.TIER_STUCK;
            case TIER_FENCED -> ClusterHealth.Kind.TIER_FENCED;
            case TIER_WAITING -> ClusterHealth.Kind.TIER_WAITING;
            case TIER_UPLOAD_LAG -> ClusterHealth.Kind.TIER_UPLOAD_LAG;
            case TIER_OLD_PURGE -> ClusterHealth.Kind.TIER_OLD_PURGE;
            case TIER_NO_STORE -> ClusterHealth.Kind.TIER_NO_STORE;
            case MIRROR_STOPPED -> ClusterHealth.Kind.MIRROR_STOPPED;
            case MIRROR_SKIPPED -> ClusterHealth.Kind.MIRROR_SKIPPED;
            case MIRROR_STALLED -> ClusterHealth.Kind.MIRROR_STALLED;
            case MIRROR_PROBLEM -> ClusterHealth.Kind.MIRROR_PROBLEM;
            case MIRROR_SOURCE_IN_USE -> ClusterHealth.Kind.MIRROR_SOURCE_IN_USE;
            case OTHER -> ClusterHealth.Kind.OTHER;
        };
    }
}
