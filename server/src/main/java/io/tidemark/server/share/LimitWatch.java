package io.tidemark.server.share;

import io.tidemark.groups.share.SharePartition;
import io.tidemark.model.Finding;
import io.tidemark.model.TopicPartition;
import java.util.Optional;

/** Notices a share partition whose limit of unfinished records holds new records back. Guarded by the queue's lock. */
final class LimitWatch {
    static final int REPORTED_MS = 120_000;

    private final String group;
    private final String subject;
    private boolean wasBlocked;
    private long sinceMs;
    private long sinceOffset;

    LimitWatch(String group, TopicPartition partition) {
        this.group = group;
        this.subject = partition.topic() + "/" + partition.partition();
    }

    /** Busy members keep a partition at its limit too, so the time starts again whenever it has moved on by as many records. */
    Optional<Finding> sample(SharePartition records, int limit, long endOffset, long nowMs) {
        SharePartition.Counts counts = records.counts();
        boolean isBlocked = counts.unfinished() >= limit && records.next() < endOffset;
        if (!isBlocked || !wasBlocked || records.next() - sinceOffset >= limit) {
            sinceMs = nowMs;
            sinceOffset = records.next();
        }
        wasBlocked = isBlocked;
        if (nowMs - sinceMs < REPORTED_MS) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                Finding.Kind.QUEUE_AT_LIMIT,
                subject,
                "queue " + group + " is at its limit of " + limit + " unfinished records in " + subject + " ("
                        + counts.held() + " held, "
                        + counts.delayed() + " delayed, " + counts.dead() + " given up), and "
                        + (endOffset - records.next())
                        + " more wait; find out why they do not finish, or raise share.partition.max.record.locks"));
    }
}
