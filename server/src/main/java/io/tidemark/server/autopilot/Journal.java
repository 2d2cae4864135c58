package io.tidemark.server.autopilot;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Verdict;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.audit.AuditEvent;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.audit.Auditor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records what the autopilot does in the audit log, the broker's log and a counter. Thread-safe. */
final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private final Auditor auditor;
    private final MeterRegistry registry;

    Journal(AuditSink sink, MeterRegistry registry) {
        // No client has an empty listener, so none can pass for the autopilot.
        this.auditor = Auditor.of(sink, "").of("Autopilot", Duties.OWNER, "", "");
        this.registry = registry;
        // Prometheus sees no increase in a series that begins at 1.
        Stream.of(Duty.values()).forEach(duty -> count(duty, 0));
        Stream.of(Verdict.Kind.values()).forEach(kind -> count(kind, 0));
    }

    void onOutcome(Command command, Optional<String> refusal) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("id", command.id());
        if (command instanceof Command.Start start) {
            details.put("duty", DutyReport.word(start.duty()));
            details.put("cause", start.reason());
            details.put("moveCount", start.spec().moves().size());
            details.put("throttleBytesPerSecond", start.spec().throttleBytesPerSecond());
            count(start.duty(), refusal.isEmpty() ? 1 : 0);
        } else if (command instanceof Command.Cancel cancel) {
            details.put("cause", cancel.reason());
            details.put("cancelCount", cancel.partitions().size());
        } else if (command instanceof Command.Throttle throttle) {
            details.put("throttleBytesPerSecond", throttle.bytesPerSecond());
        }
        String action = command instanceof Command.Start ? "StartReassignment" : "AlterReassignment";
        LOG.info("autopilot: {} {}: {}", action, details, refusal.orElse("done"));
        auditor.change(
                action,
                "reassignment:" + command.id(),
                refusal.isEmpty() ? AuditEvent.Outcome.DONE : AuditEvent.Outcome.FAILED,
                refusal.orElse(""),
                details);
    }

    /** A verdict that is only advice changes nothing, and is not recorded. */
    void onVerdicts(List<Verdict> before, List<Verdict> now) {
        History.missingFrom(now, before).stream()
                .filter(Verdict::demoted)
                .forEach(ended -> audit("EndDemotion", ended));
        History.missingFrom(before, now).stream().filter(Verdict::demoted).forEach(begun -> {
            count(begun.kind(), 1);
            audit("DemoteBroker", begun);
        });
    }

    private void audit(String action, Verdict verdict) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("brokerId", verdict.brokerId());
        details.put("verdict", DutyReport.word(verdict.kind()));
        details.put("cause", verdict.reason());
        auditor.change(action, "broker:" + verdict.brokerId(), ErrorCode.NONE, details);
    }

    private void count(Enum<?> action, int decisions) {
        Counter.builder("tidemark.autopilot.decisions")
                .description(
                        "reassignments and demotions that the autopilot began while this broker was the controller")
                .tag("action", DutyReport.word(action))
                .register(registry)
                .increment(decisions);
    }
}
