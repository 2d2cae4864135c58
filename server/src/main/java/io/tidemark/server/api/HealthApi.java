package io.tidemark.server.api;

import io.tidemark.model.Access;
import io.tidemark.model.Finding;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Reports what this broker's components find wrong. */
public final class HealthApi {
    /** The kinds whose subject is a topic or a partition, and what they say without it. */
    private static final Map<Finding.Kind, String> ABOUT_TOPICS = Map.of(
            Finding.Kind.HANGING_TRANSACTION, "a transaction is hanging",
            Finding.Kind.TIER_STUCK, "a tier is stuck",
            Finding.Kind.TIER_FENCED, "a tier is fenced",
            Finding.Kind.TIER_WAITING, "a partition waits for its tier",
            Finding.Kind.TIER_UPLOAD_LAG, "uploads lag",
            Finding.Kind.TIER_OLD_PURGE, "a purge is overdue",
            Finding.Kind.MIRROR_STOPPED, "a mirror is stopped",
            Finding.Kind.MIRROR_SKIPPED, "a mirror has skipped offsets",
            Finding.Kind.MIRROR_STALLED, "a mirror is stalled");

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
