package io.tidemark.server.tier;

import io.tidemark.core.config.TieringConfig;
import io.tidemark.model.Finding;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.tier.BrokerTier;
import io.tidemark.tiering.TierStatus;
import io.tidemark.tiering.guard.StoreStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What is wrong with tiered partitions and purges. The store has its own findings. Pure. */
final class TierFindings {
    /** Uploads lag after this many upload intervals. */
    static final int LAG_INTERVALS = 3;

    /** However short the interval is: one upload may take a while. */
    static final Duration MIN_LAG = Duration.ofMinutes(1);

    static final Duration OLD_PURGE = Duration.ofHours(1);

    private TierFindings() {}

    /** Of a partition that is stuck, fenced or waiting. */
    static Optional<Finding> ofState(TierStatus status) {
        String topic = status.partition().topic();
        return switch (status.state()) {
            case STUCK ->
                Optional.of(finding(
                        Finding.Kind.TIER_STUCK,
                        status,
                        "is stuck, and uploads nothing",
                        "see tidemark tier verify " + topic));
            case FENCED ->
                Optional.of(finding(
                        Finding.Kind.TIER_FENCED,
                        status,
                        "is fenced by another writer, and uploads nothing",
                        "if that lasts, see who writes with tidemark tier list " + topic));
            case WAITING ->
                Optional.of(finding(
                        Finding.Kind.TIER_WAITING,
                        status,
                        "must be opened before the partition can serve",
                        "see tidemark tier status " + topic));
            case OPENING, OPEN, CLOSED -> Optional.empty();
        };
    }

    /** Of a partition whose uploads are overdue for another reason than its state. */
    static Optional<Finding> ofLag(TierStatus status, TieringConfig config) {
        boolean uploads = status.state() == TierStatus.State.OPEN || status.state() == TierStatus.State.OPENING;
        boolean isOverdue = status.lag().compareTo(MIN_LAG) > 0
                && status.lag().dividedBy(LAG_INTERVALS).compareTo(config.uploadInterval()) > 0;
        if (!uploads || !isOverdue || config.copyDisabled()) {
            return Optional.empty();
        }
        return Optional.of(finding(
                Finding.Kind.TIER_UPLOAD_LAG,
                status,
                "lacks records that are older than " + LAG_INTERVALS + " upload intervals",
                "they stay on the disks; see tidemark tier status "
                        + status.partition().topic()));
    }

    static List<Finding> ofPurges(List<BrokerTier.Purge> purges) {
        return purges.stream()
                .filter(purge -> purge.age().compareTo(OLD_PURGE) > 0)
                .map(purge -> new Finding(
                        Finding.Kind.TIER_OLD_PURGE,
                        purge.topic(),
                        "the objects of topic " + purge.topic() + " (id " + purge.topicId()
                                + ") have waited for their deletion for over an hour; see tidemark tier status"))
                .toList();
    }

    /** Of the partitions whose followers wait until this leader has opened the tier. */
    static List<Finding> ofWaitingFollowers(StoreStatus store, List<TopicPartition> partitions) {
        if (partitions.isEmpty() || !store.state().isFailure()) {
            return List.of();
        }
        TopicPartition first = partitions.getFirst();
        String more = partitions.size() == 1 ? "" : " and " + (partitions.size() - 1) + " more";
        return List.of(
                new Finding(
                        Finding.Kind.TIER_STORE_FAILING,
                        store.state().label(),
                        "replicas of " + first.topic() + "/" + first.partition() + more
                                + " lack evicted records, and cannot catch up until this leader has read the tier; repair the store"));
    }

    /** Of a broker without a store. */
    static List<Finding> ofMissingStore(long tieredReplicas) {
        return tieredReplicas == 0
                ? List.of()
                : List.of(new Finding(
                        Finding.Kind.TIER_NO_STORE,
                        "",
                        "it has no store, but replicas of tiered partitions (" + tieredReplicas
                                + "); set remote.log.storage.system.enable and remote.store.url, and restart it"));
    }

    private static Finding finding(Finding.Kind kind, TierStatus status, String what, String remedy) {
        String subject = status.partition().topic() + "/" + status.partition().partition();
        String reason = status.reason().isEmpty() ? "" : " (" + status.reason() + ")";
        return new Finding(kind, subject, "the tier of " + subject + " " + what + reason + "; " + remedy);
    }
}
