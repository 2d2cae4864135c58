package io.tidemark.groups;

import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.model.StorageFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one queue that its coordinator applies.
 *
 * @param choices what the group's own settings say of its policy
 */
public record QueueSettings(ConsumerTiming timing, int maxMembers, Choices choices) {
    /** Why a coordinator or a leader refuses queues in a cluster with an older format. */
    public static final String NEEDS_FORMAT = "queues (share groups) need storage format " + StorageFormat.QUEUES
            + "; run: tidemark cluster upgrade-format";

    public static final QueueSettings DEFAULTS =
            new QueueSettings(new ConsumerTiming(45_000, 5_000), 200, Choices.ABSENT);

    /**
     * The parts of a {@link SharePolicy}. Null means that the setting is absent, which changes nothing: a broker can run without the groups'
     * settings. An empty start or topic, or a limit of 0, was removed on purpose.
     *
     * @param principal who last named the topic, or enabled copies of records
     * @param host from which the principal did so
     */
    public record Choices(
            @Nullable String start,
            @Nullable String topic,
            @Nullable String principal,
            @Nullable String host,
            @Nullable Boolean copiesRecord,
            @Nullable Boolean readsCommitted,
            @Nullable Integer deliveryLimit) {
        public static final Choices ABSENT = new Choices(null, null, null, null, null, null, null);

        SharePolicy appliedTo(SharePolicy stored) {
            DeadLetters old = Objects.requireNonNullElse(stored.deadLetters(), new DeadLetters("", "", "", false));
            DeadLetters next = new DeadLetters(
                    Objects.requireNonNullElse(topic, old.topic()),
                    Objects.requireNonNullElse(principal, old.principal()),
                    Objects.requireNonNullElse(host, old.host()),
                    Objects.requireNonNullElse(copiesRecord, old.copiesRecord()));
            return new SharePolicy(
                    Objects.requireNonNullElse(start, stored.start()),
                    next.topic().isEmpty() ? null : next,
                    Objects.requireNonNullElse(readsCommitted, stored.readsCommitted()),
                    Objects.requireNonNullElse(deliveryLimit, stored.deliveryLimit()));
        }
    }
}
