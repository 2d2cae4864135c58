package io.tidemark.chaos.check;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.Host;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Which behaviour of a broker the faults of a run explain. Pure. */
record Excuses(List<FaultSpan> faults) {
    /** A broker halts a little after its disk failed, and both times are taken from outside. */
    private static final long SLACK_NANOS = Duration.ofSeconds(10).toNanos();

    boolean everSuffered(Host host, FaultSpan.Harm harm) {
        return struck(host, harm).findAny().isPresent();
    }

    /** Damage lies in a file until somebody reads it, so it explains what happens at any later time. */
    boolean wasDamagedBefore(Host host, long timeNanos) {
        return struck(host, FaultSpan.Harm.DAMAGED_FILES).anyMatch(fault -> fault.beganNanos() <= timeNanos);
    }

    boolean hadFailingDiskAt(Host host, long timeNanos) {
        return struck(host, FaultSpan.Harm.FAILING_DISK)
                .anyMatch(fault -> fault.beganNanos() - SLACK_NANOS <= timeNanos
                        && timeNanos <= fault.healedNanos() + SLACK_NANOS);
    }

    private Stream<FaultSpan> struck(Host host, FaultSpan.Harm harm) {
        return faults.stream()
                .filter(fault -> fault.harm() == harm && fault.hosts().contains(host));
    }
}
