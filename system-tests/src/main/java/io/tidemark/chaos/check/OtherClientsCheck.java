package io.tidemark.chaos.check;

import io.tidemark.chaos.check.ClientAnomaly.Violation;
import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.check.RunVerdict.Outcome;
import io.tidemark.chaos.model.ClientEvent;
import io.tidemark.chaos.model.ClientEvent.Kind;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.Library;
import io.tidemark.chaos.model.OtherClientsPlan;
import io.tidemark.chaos.model.Progress;
import io.tidemark.chaos.model.Role;
import io.tidemark.checker.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Judges the clients of other libraries. Pure. */
final class OtherClientsCheck {
    private final List<FaultSpan> faults;
    private final Duration producerExpiration;
    private final Map<Violation, List<Example>> examples = new EnumMap<>(Violation.class);
    private final List<String> shortfalls = new ArrayList<>();
    private final List<ClientVerdict> clients = new ArrayList<>();

    record Result(List<Finding> findings, List<String> shortfalls, List<ClientVerdict> clients) {}

    private OtherClientsCheck(List<FaultSpan> faults, Duration producerExpiration) {
        this.faults = faults;
        this.producerExpiration = producerExpiration;
    }

    /** @param events in the order of time */
    static Result check(List<ClientEvent> events, List<FaultSpan> faults, Duration producerExpiration) {
        OtherClientsCheck check = new OtherClientsCheck(faults, producerExpiration);
        for (Library library : Library.values()) {
            check.judge(
                    library,
                    new Progress(events.stream()
                            .filter(event -> event.library() == library)
                            .toList()));
        }
        List<Finding> findings = check.examples.entrySet().stream()
                .map(each -> Finding.of(each.getKey().kind(), each.getKey().meaning(), each.getValue()))
                .toList();
        return new Result(findings, check.shortfalls, check.clients);
    }

    private void judge(Library library, Progress progress) {
        List<ClientAnomaly> anomalies = new ArrayList<>();
        progress.events().stream()
                .filter(event -> event.kind() == Kind.FATAL)
                .forEach(event -> anomalies.add(ClientAnomaly.of(Violation.FATAL, event, event.detail())
                        .excusedBy(SameOnKafka.fatal(event, new Excuses(faults)))));
        boolean complete = progress.of(Role.HARNESS, Kind.AT_END).findAny().isPresent();
        if (complete) {
            anomalies.addAll(LibraryRecords.check(progress, producerExpiration));
        } else {
            shortfalls.add(library + ": the final read did not reach the end");
        }
        String version = progress.of(Role.HARNESS, Kind.LAUNCHED)
                .map(ClientEvent::detail)
                .findFirst()
                .orElse("?");
        for (Role role : Role.CLIENTS) {
            long resumedMs = checkResumption(progress, role, anomalies);
            Map<String, Long> counts = evidence(progress, role);
            boolean enough = complete && hasEnough(library + " " + role, counts);
            counts.put("starts", progress.of(role, Kind.STARTED).count());
            counts.put("errors", progress.of(role, Kind.ERROR).count());
            counts.put("fatal errors", progress.of(role, Kind.FATAL).count());
            boolean failed = anomalies.stream()
                    .anyMatch(anomaly ->
                            anomaly.role() == role && anomaly.excuse().isEmpty());
            Outcome unlessFailed = enough ? Outcome.PASSED : Outcome.INCONCLUSIVE;
            clients.add(new ClientVerdict(
                    library, version, role, failed ? Outcome.FAILED : unlessFailed, resumedMs, counts));
        }
        anomalies.forEach(anomaly -> report(library, anomaly));
    }

    /** Returns the time that the client took. A run that was cut short does not show that it would not have resumed. */
    private static long checkResumption(Progress progress, Role role, List<ClientAnomaly> anomalies) {
        Optional<ClientEvent> end = progress.of(Role.HARNESS, Kind.FAULTS_ENDED).findFirst();
        if (end.isEmpty()) {
            return Outage.NEVER;
        }
        long endNanos = end.get().timeNanos();
        long dueNanos = endNanos + OtherClientsPlan.RESUME_LIMIT.toNanos();
        OptionalLong resumed = progress.resumedNanos(role, endNanos);
        long resumedMs = resumed.isPresent()
                ? Duration.ofNanos(resumed.getAsLong() - endNanos).toMillis()
                : Outage.NEVER;
        long lastNanos = progress.events().getLast().timeNanos();
        if (resumed.orElse(lastNanos) > dueNanos) {
            String lastError = progress.of(role, Kind.ERROR)
                    .reduce((earlier, later) -> later)
                    .map(error -> "; its last error: " + error.detail())
                    .orElse("");
            anomalies.add(new ClientAnomaly(
                    Violation.NOT_RESUMED,
                    role,
                    dueNanos,
                    "resumed: " + Outage.text(resumedMs) + lastError,
                    Optional.empty()));
        }
        return resumedMs;
    }

    /** What must have happened at least once for the role to show anything. */
    private Map<String, Long> evidence(Progress progress, Role role) {
        Map<String, Long> counts = new LinkedHashMap<>();
        if (role.isProducer()) {
            counts.put("records acknowledged", records(progress.of(role, Kind.ACKNOWLEDGED)));
        } else {
            counts.put("records read", records(progress.of(role, Kind.READ)));
        }
        if (role == Role.TRANSACTIONAL) {
            counts.put("records aborted", records(progress.of(role, Kind.ABORTED)));
        }
        if (role.isQuiet()) {
            counts.put("silences", silences(progress, role));
        }
        if (role == Role.ASSIGNED) {
            counts.put("commits", progress.of(role, Kind.OFFSETS_COMMITTED).count());
            counts.put(
                    "starts during faults",
                    progress.of(role, Kind.STARTED).filter(this::isDuringAFault).count());
        }
        return counts;
    }

    /** How often the same producer wrote again after the brokers could have forgotten it. */
    private long silences(Progress progress, Role role) {
        long silences = 0;
        ClientEvent previous = null;
        for (ClientEvent event : progress.events()) {
            if (event.role() == role && event.kind() == Kind.STARTED) {
                previous = null;
            } else if (event.role() == role && event.isWrite()) {
                if (previous != null && event.beganNanos() - previous.timeNanos() > producerExpiration.toNanos()) {
                    silences++;
                }
                previous = event;
            }
        }
        return silences;
    }

    private boolean isDuringAFault(ClientEvent event) {
        return faults.stream()
                .anyMatch(fault -> fault.beganNanos() <= event.timeNanos() && event.timeNanos() <= fault.healedNanos());
    }

    private boolean hasEnough(String client, Map<String, Long> evidence) {
        List<String> lacking = evidence.entrySet().stream()
                .filter(count -> count.getValue() == 0)
                .map(count -> client + ", " + count.getKey() + ": 0, needed: 1")
                .toList();
        shortfalls.addAll(lacking);
        return lacking.isEmpty();
    }

    private void report(Library library, ClientAnomaly anomaly) {
        Example example = new Example(
                anomaly.excuse().isPresent() ? Standing.REPORTED : Standing.BAD,
                anomaly.timeNanos(),
                library + " " + anomaly.role() + ": " + anomaly.text(),
                anomaly.excuse().stream().toList());
        examples.computeIfAbsent(anomaly.violation(), _ -> new ArrayList<>()).add(example);
    }

    private static long records(Stream<ClientEvent> events) {
        return events.mapToLong(event -> event.records().size()).sum();
    }
}
