package io.tidemark.sim.mirror;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What may stop a mirror, with the words of the reasons that it explains (M8). One stale broker or one damaged response is no cause. */
enum StopCause {
    RESTORE("ZooKeeper was restored"),
    DELETED_TOPIC("was deleted at the source", "created anew", "no longer has this partition"),
    LOST_RECORDS("was truncated", "log ends below", "has no offset", "has another batch", "overlaps the batch"),
    EXPIRED_TOMBSTONES("delete.retention.ms"),
    REPEATED_DAMAGE("the source's batch", "has another batch");

    private final Pattern words;

    StopCause(String... words) {
        this.words = Pattern.compile(String.join("|", words));
    }

    /** The cause of that reason which has struck that partition. */
    static Optional<StopCause> of(Link link, CopiedLog log, String reason) {
        return Stream.of(values())
                .filter(cause -> cause.words.matcher(reason).find() && cause.hasStruck(link, log))
                .findFirst();
    }

    private boolean hasStruck(Link link, CopiedLog log) {
        return switch (this) {
            case RESTORE -> link.cluster().checks().durability().wasRestored();
            case DELETED_TOPIC -> log.history().wasDeleted();
            case LOST_RECORDS -> log.history().hasLost();
            case EXPIRED_TOMBSTONES -> log.isCompacted() && link.expiresTombstones();
            case REPEATED_DAMAGE ->
                link.source().network().damage().damagedBatches(log.partition().partition()) > 1;
        };
    }
}
