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
        if (finding.kind() == Finding.Kind.BROKER_GONE) {
            // The reporter's id could be taken for that of the broker to remove.
            return new ClusterHealth.Problem(kind(finding.kind()), subject, finding.text());
        }
        String brokers = (brokerIds.size() == 1 ? "broker " : "brokers ") + String.join(", ", brokerIds);
        return new ClusterHealth.Problem(kind(finding.kind()), subject, brokers + ": " + finding.text());
    }

    /** Each kind of finding is a kind of problem with the same name. */
    private static ClusterHealth.Kind kind(Finding.Kind kind) {
        return ClusterHealth.Kind.valueOf(kind.name());
    }
}
