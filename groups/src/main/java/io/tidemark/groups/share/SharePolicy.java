package io.tidemark.groups.share;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a queue whose absence would lose records, or deliver aborted ones. The coordinator stores them with the group, since a broker can run without the
 * groups' settings, as after a restore of ZooKeeper.
 *
 * @param start a value of {@code share.auto.offset.reset}
 * @param deadLetters null if records that are given up just finish
 * @param deliveryLimit 0 leaves it to the leader's settings
 */
public record SharePolicy(String start, @Nullable DeadLetters deadLetters, boolean readsCommitted, int deliveryLimit) {
    private static final String BY_DURATION = "by_duration:";

    /** Of a queue that has chosen no isolation level and no delivery limit. */
    public SharePolicy(String start, @Nullable DeadLetters deadLetters) {
        this(start, deadLetters, false, 0);
    }

    /** How far back a start of the form {@code by_duration:PT1H} lies; empty for any other text. */
    public static Optional<Duration> ageOf(String start) {
        if (!start.startsWith(BY_DURATION)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Duration.parse(start.substring(BY_DURATION.length())))
                    .filter(age -> !age.isNegative() && age.compareTo(Duration.ofMillis(Long.MAX_VALUE)) <= 0);
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /**
     * A dead-letter topic.
     *
     * @param principal who named the topic, and whose rights a copy needs; empty if no ACLs applied
     * @param host from which the principal did so; the ACLs for that address apply
     * @param copiesRecord false if a dead letter has only the headers that describe the failure
     */
    public record DeadLetters(String topic, String principal, String host, boolean copiesRecord) {}
}
