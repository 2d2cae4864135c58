package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.QueueEvent;
import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import io.tidemark.chaos.model.QueuePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds what happened to one record of the queue against docs/guarantees.md. Pure. */
final class JobHistory {
    /** How long a response can take to its member: a request's timeout, a commit's, a stall and a freeze, and a margin. */
    static final Duration ON_ITS_WAY = Duration.ofMinutes(1);

    private final String place;
    private final BiConsumer<QueueAnomaly, Example> anomalies;
    private final List<Step> steps = new ArrayList<>();

    private record Step(long timeNanos, String member, QueueEventType type, long value, int count) {
        boolean isAtLimit() {
            return count >= QueuePlan.DELIVERY_LIMIT;
        }

        boolean isSoonAfter(Step earlier) {
            return timeNanos - earlier.timeNanos <= ON_ITS_WAY.toNanos();
        }

        String text() {
            return String.format(Locale.ROOT, "%.3f s %s #%d %s", timeNanos / 1e9, type, count, member);
        }
    }

    JobHistory(String place, BiConsumer<QueueAnomaly, Example> anomalies) {
        this.place = place;
        this.anomalies = anomalies;
    }

    /** In the order of time. */
    void add(QueueEvent event, Job job) {
        steps.add(new Step(event.timeNanos(), event.member(), event.type(), job.value(), job.count()));
    }

    /** The rules that hold at any time, also for a record that compaction has removed since. */
    void judgeEvents() {
        List<Step> deliveries = all(QueueEventType.DELIVERED).toList();
        for (int i = 0; i < deliveries.size(); i++) {
            judgeCount(deliveries.get(i), deliveries.subList(0, i));
        }
        all(QueueEventType.CONFIRMED)
                .findFirst()
                .ifPresent(confirmation -> deliveries.stream()
                        .filter(delivery -> delivery.timeNanos() > confirmation.timeNanos())
                        .forEach(late ->
                                report(QueueAnomaly.AFTER_CONFIRMATION, late, wasOnItsWay(late, confirmation))));
        all(QueueEventType.DEAD_LETTERS)
                .filter(letter -> !letter.isAtLimit() && !has(QueueEventType.REJECT))
                .forEach(letter -> report(QueueAnomaly.DEAD_WITHOUT_CAUSE, letter, false));
    }

    /** The rules for a record that the log still has after the queue has finished. */
    void judgeEnd(long value) {
        steps.stream()
                .filter(step -> step.value() != value)
                .findFirst()
                .ifPresent(step -> report(QueueAnomaly.WRONG_VALUE, step, false));
        // An accept that was not confirmed may have been stored.
        if (!has(QueueEventType.ACCEPT) && !has(QueueEventType.DEAD_LETTERS)) {
            boolean isGivenUp = has(QueueEventType.REJECT) || steps.stream().anyMatch(Step::isAtLimit);
            anomalies.accept(
                    isGivenUp ? QueueAnomaly.DEAD_LETTER_MISSING : QueueAnomaly.SKIPPED, example(Example.NO_TIME));
        }
    }

    private void judgeCount(Step delivery, List<Step> earlier) {
        if (earlier.stream().anyMatch(other -> other.count() == delivery.count())) {
            report(QueueAnomaly.COUNT_REPEATED, delivery, false);
            return;
        }
        earlier.stream()
                .filter(other -> other.count() > delivery.count())
                .findFirst()
                .ifPresent(higher -> report(QueueAnomaly.COUNT_FELL, delivery, delivery.isSoonAfter(higher)));
    }

    /**
     * Counts give the order of acquisitions, so one below a count that was seen before the confirmation is older than that. And a record
     * that the limit has given up confirms any acknowledgement, even while its last attempt is on its way.
     */
    private boolean wasOnItsWay(Step late, Step confirmation) {
        boolean isOlder = all(QueueEventType.DELIVERED)
                .anyMatch(other -> other.timeNanos() < confirmation.timeNanos() && other.count() > late.count());
        boolean isGivenUp = !has(QueueEventType.REJECT)
                && all(QueueEventType.DEAD_LETTERS).anyMatch(letter -> letter.count() >= late.count());
        return late.isSoonAfter(confirmation) && (isOlder || isGivenUp);
    }

    private boolean has(QueueEventType type) {
        return all(type).findAny().isPresent();
    }

    private Stream<Step> all(QueueEventType type) {
        return steps.stream().filter(step -> step.type() == type);
    }

    private void report(QueueAnomaly kind, Step step, boolean isAllowed) {
        anomalies.accept(kind, example(step.timeNanos()).allowedIf(isAllowed));
    }

    private Example example(long timeNanos) {
        String story = steps.stream().map(Step::text).collect(Collectors.joining(", "));
        return Example.of(timeNanos, place + ": " + (steps.isEmpty() ? "never delivered" : story));
    }
}
