package io.tidemark.chaos.model;

import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import java.util.List;
import java.util.Map;

/** The queue of a run with {@code --queues}. It reads all topics of the workload. */
public final class QueuePlan {
    public static final String NAME = "chaos-queue";
    public static final String DEAD_LETTERS = "dlq.chaos";
    public static final int DELIVERY_LIMIT = 5;

    public static final GroupPlan GROUP = new GroupPlan(
            NAME, List.of(MemberKind.NATIVE, MemberKind.KAFKA_SHARE, MemberKind.NATIVE, MemberKind.KAFKA_SHARE));

    public static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("share.auto.offset.reset", "earliest"),
            Map.entry("share.delivery.count.limit", Integer.toString(DELIVERY_LIMIT)),
            Map.entry("share.retry.backoff.ms", "200"),
            Map.entry("errors.deadletterqueue.topic.name", DEAD_LETTERS),
            Map.entry("errors.deadletterqueue.copy.record.enable", "true"));

    private static final String HEARTBEAT_MS = Long.toString(GroupPlan.HEARTBEAT.toMillis());
    private static final String TIMEOUT_MS = Long.toString(GroupPlan.SESSION_TIMEOUT.toMillis());

    /** Sessions and locks end while a member is frozen. */
    public static final Map<String, String> BROKER_CONFIGS = Map.of(
            "group.share.heartbeat.interval.ms", HEARTBEAT_MS,
            "group.share.min.heartbeat.interval.ms", HEARTBEAT_MS,
            "group.share.session.timeout.ms", TIMEOUT_MS,
            "group.share.min.session.timeout.ms", TIMEOUT_MS,
            "group.share.record.lock.duration.ms", TIMEOUT_MS,
            "group.share.min.record.lock.duration.ms", TIMEOUT_MS);

    // Primes, so that each kind of record occurs in every partition.
    private static final int REJECTED_ONE_IN = 23;
    private static final int ALWAYS_RELEASED_ONE_IN = 499;
    private static final int RELEASED_AT_FIRST_ONE_IN = 11;

    private QueuePlan() {}

    /** How every member acknowledges that delivery. A record that one rejects is never accepted, so it must become a dead letter. */
    public static QueueEventType acknowledgement(QueueEvent.Job job) {
        if (job.value() % REJECTED_ONE_IN == 0) {
            return QueueEventType.REJECT;
        }
        boolean fails = job.value() % ALWAYS_RELEASED_ONE_IN == 0
                || (job.value() % RELEASED_AT_FIRST_ONE_IN == 0 && job.count() == 1);
        return fails ? QueueEventType.RELEASE : QueueEventType.ACCEPT;
    }
}
