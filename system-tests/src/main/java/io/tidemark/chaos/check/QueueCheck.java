package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.chaos.model.GroupEvent.EventType;
import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.chaos.model.QueueEvent;
import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import io.tidemark.chaos.model.QueuePlan;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Judges the history of the queue, and whether enough happened in it. Pure. */
final class QueueCheck {
    private final List<GroupCheck.Log> logs;
    private final Map<Place, JobHistory> histories = new LinkedHashMap<>();
    private final Map<QueueAnomaly, List<Example>> anomalies = new EnumMap<>(QueueAnomaly.class);
    private final Map<String, Long> counts = new LinkedHashMap<>();

    record Result(List<Finding> findings, Map<String, Long> counts, List<String> shortfalls) {}

    private record Place(int key, long offset) {}

    private QueueCheck(List<GroupCheck.Log> logs) {
        this.logs = logs;
    }

    /**
     * Judges a run.
     *
     * @param events in the order of time
     * @param groupEvents of all groups
     * @param logs by key
     * @param coordinatorFaults how many faults struck the queue's coordinator
     */
    static Result check(
            List<QueueEvent> events, List<GroupEvent> groupEvents, List<GroupCheck.Log> logs, long coordinatorFaults) {
        QueueCheck check = new QueueCheck(logs);
        check.judgeRecords(events);
        check.count(events);
        check.judgeMembers(groupEvents.stream()
                .filter(event -> event.group().equals(QueuePlan.NAME))
                .toList());
        check.counts.put("coordinator faults", coordinatorFaults);
        List<Finding> findings = new ArrayList<>();
        check.anomalies.forEach((kind, examples) -> findings.add(kind.finding(examples)));
        List<String> shortfalls = Counts.missing(check.counts).stream()
                .map(shortfall -> "queue, " + shortfall)
                .toList();
        return new Result(findings, check.counts, shortfalls);
    }

    private void judgeRecords(List<QueueEvent> events) {
        for (QueueEvent event : events) {
            event.records().forEach(job -> history(job.key(), job.offset()).add(event, job));
        }
        histories.values().forEach(JobHistory::judgeEvents);
        boolean isFinished = events.stream().anyMatch(event -> event.type() == QueueEventType.DEAD_LETTERS);
        long judged = 0;
        for (int key = 0; isFinished && key < logs.size(); key++) {
            for (Map.Entry<Long, Long> record : logs.get(key).records().entrySet()) {
                history(key, record.getKey()).judgeEnd(record.getValue());
                judged++;
            }
        }
        counts.put("records judged", judged);
        long confirmed = jobs(events, QueueEventType.CONFIRMED).count();
        if (isFinished && (judged == 0 || confirmed == 0)) {
            report(
                    QueueAnomaly.NOTHING_JUDGED,
                    Example.of(Example.NO_TIME, judged + " records in the logs, " + confirmed + " confirmed"));
        }
    }

    private JobHistory history(int key, long offset) {
        return histories.computeIfAbsent(new Place(key, offset), any -> {
            String partition =
                    key < 0 ? "a foreign partition" : logs.get(key).partition().toString();
            return new JobHistory("offset " + offset + " of " + partition, this::report);
        });
    }

    private void count(List<QueueEvent> events) {
        counts.put("deliveries", jobs(events, QueueEventType.DELIVERED).count());
        counts.put("accepts", jobs(events, QueueEventType.ACCEPT).count());
        counts.put("releases", jobs(events, QueueEventType.RELEASE).count());
        counts.put("rejects", jobs(events, QueueEventType.REJECT).count());
        counts.put("confirmed to Tidemark's client", confirmedTo(MemberKind.NATIVE, events));
        counts.put("confirmed to Kafka's client", confirmedTo(MemberKind.KAFKA_SHARE, events));
        counts.put("dead letters", jobs(events, QueueEventType.DEAD_LETTERS).count());
        counts.put(
                "dead letters at the limit",
                jobs(events, QueueEventType.DEAD_LETTERS)
                        .filter(job -> job.count() >= QueuePlan.DELIVERY_LIMIT)
                        .count());
    }

    private void judgeMembers(List<GroupEvent> events) {
        for (EventType type : List.of(EventType.CLOSED, EventType.KILLED, EventType.STALLED, EventType.FROZEN)) {
            counts.put(
                    "members " + type.name().toLowerCase(Locale.ROOT),
                    events.stream().filter(event -> event.type() == type).count());
        }
        events.stream()
                .filter(event -> event.type() == EventType.ERROR)
                .forEach(event -> report(
                        QueueAnomaly.MEMBER_ERROR,
                        Example.of(event.timeNanos(), event.member() + ": " + event.detail())));
    }

    private void report(QueueAnomaly kind, Example example) {
        anomalies.computeIfAbsent(kind, any -> new ArrayList<>()).add(example);
    }

    private static long confirmedTo(MemberKind client, List<QueueEvent> events) {
        return jobs(events.stream().filter(event -> event.client() == client).toList(), QueueEventType.CONFIRMED)
                .count();
    }

    private static Stream<Job> jobs(List<QueueEvent> events, QueueEventType type) {
        return events.stream().filter(event -> event.type() == type).flatMap(event -> event.records().stream());
    }
}
