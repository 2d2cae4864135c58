package io.tidemark.server.api;

import io.tidemark.model.Access;
import io.tidemark.model.Finding;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Reports what this broker's components find wrong. */
public final class HealthApi {
    /** The kinds whose subject is a topic or a partition, and what they say without it. */
    private static final Map<Finding.Kind, String> ABOUT_TOPICS = Map.ofEntries(
            Map.entry(Finding.Kind.HANGING_TRANSACTION, "a transaction is hanging"),
            Map.entry(Finding.Kind.OFFSET_BEYOND_END, "a group's offset is beyond the end"),
            Map.entry(Finding.Kind.DEAD_LETTERS_STALLED, "dead letters are stalled"),
            Map.entry(Finding.Kind.QUEUE_AT_LIMIT, "a queue is at its limit"),
            Map.entry(Finding.Kind.LOG_CORRUPT, "a log is corrupt"),
            Map.entry(Finding.Kind.TIER_STUCK, "a tier is stuck"),
            Map.entry(Finding.Kind.TIER_FENCED, "a tier is fenced"),
            Map.entry(Finding.Kind.TIER_WAITING, "a partition waits for its tier"),
            Map.entry(Finding.Kind.TIER_UPLOAD_LAG, "uploads lag"),
            Map.entry(Finding.Kind.TIER_OLD_PURGE, "a purge is overdue"),
            Map.entry(Finding.Kind.MIRROR_STOPPED, "a mirror is stopped"),
            Map.entry(Finding.Kind.MIRROR_SKIPPED, "a mirror has skipped offsets"),
            Map.entry(Finding.Kind.MIRROR_STALLED, "a mirror is stalled"),
            Map.entry(Finding.Kind.DELETIONS_WAITING, "deletions wait for a replica"),
            Map.entry(Finding.Kind.REPLICA_OUTDATED, "a replica has missed deletions"),
            Map.entry(Finding.Kind.REPLICAS_DIFFER, "replicas differ"));

    private final Supplier<List<Finding>> findings;

    public HealthApi(Supplier<List<Finding>> findings) {
        this.findings = findings;
    }

    /** Needs DESCRIBE on the cluster, and on a user's topic to learn its name. */
    public List<Finding> describe(Caller caller) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.DESCRIBE)));
        return findings.get().stream()
                .map(finding -> shownTo(caller, finding))
                .distinct()
                .toList();
    }

    private static Finding shownTo(Caller caller, Finding finding) {
        String anonymous = ABOUT_TOPICS.get(finding.kind());
        return anonymous == null || caller.sees(finding.subject().split("/", -1)[0])
                ? finding
                : new Finding(finding.kind(), "", anonymous + " in a topic that you may not describe");
    }
}
