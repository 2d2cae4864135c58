package io.tidemark.chaos.check;

import io.tidemark.chaos.model.DefaultClient;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.OtherClientsPlan;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.model.TopicNames;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which behaviour of a broker or a client the faults of a run explain. Pure. */
record Excuses(List<FaultSpan> faults) {
    /** A fault may show a little after its heal, and both times are taken from outside. */
    static final Duration SLACK = Duration.ofSeconds(10);

    /** After a heal a broker still has to start, catch up and get its leaderships back. */
    private static final Duration AFTERMATH = Duration.ofMinutes(1);

    /** These neither move a leader nor hold up a request. */
    private static final Set<String> GENTLE = Set.of("client-crash", "config-change", "topic-churn");

    private static final Pattern PARTITION = Pattern.compile(Stream.concat(
                    OtherClientsPlan.topics().stream(),
                    Stream.of(
                            WorkloadPlan.EVENTS,
                            WorkloadPlan.KEYED,
                            DefaultClient.TOPIC,
                            Pattern.quote(QueuePlan.DEAD_LETTERS),
                            TxnPlan.EVENTS,
                            TxnPlan.KEYED,
                            TierPlan.TRIMMED.topic(),
                            "scratch-\\d",
                            TopicNames.OFFSETS,
                            TopicNames.TRANSACTIONS))
            .collect(Collectors.joining("|", "(", ")-\\d+")));

    /** Whether a process that lived between these times met a failing disk. */
    boolean livedOnFailingDisk(Host host, long startNanos, long endNanos) {
        return struck(host, FaultSpan.Harm.FAILING_DISK)
                .filter(fault -> fault.beganNanos() <= endNanos && startNanos <= fault.healedNanos())
                // That heal kills the process, and starts one on the mended disk before it is over.
                .anyMatch(fault -> !fault.nemesis().equals("disk-read-only")
                        || endNanos <= fault.healedNanos()
                        || startNanos < fault.beganNanos());
    }

    /**
     * The faults that have damaged the host's copy of the partition that a text names. Damage lies in a file until somebody reads it, so
     * it may be reported at any later time; {@link Repairs} bounds the truncations.
     */
    List<FaultSpan> damageBefore(Host host, String text, long timeNanos) {
        return struck(host, FaultSpan.Harm.DAMAGED_FILES)
                .filter(fault -> fault.beganNanos() <= timeNanos && concerns(fault, text))
                .toList();
    }

    /** Whether a fault explains that a request between these times met a passing error. */
    boolean wasDisturbedBetween(long fromNanos, long toNanos) {
        return faults.stream()
                .filter(fault -> !GENTLE.contains(fault.nemesis()))
                .anyMatch(fault ->
                        fault.beganNanos() <= toNanos && fromNanos <= fault.healedNanos() + AFTERMATH.toNanos());
    }

    /** Whether the partition that a text names was reassigned: a replica can be deleted and begun anew between two samples. */
    boolean wasMovedBetween(String text, long fromNanos, long toNanos) {
        return faults.stream()
                .anyMatch(fault -> fault.nemesis().equals("reassignment")
                        && concerns(fault, text)
                        && overlaps(fault, fromNanos, toNanos));
    }

    boolean wasRestoredBetween(long fromNanos, long toNanos) {
        return faults.stream()
                .anyMatch(fault -> fault.nemesis().equals("zookeeper-restore") && overlaps(fault, fromNanos, toNanos));
    }

    boolean hadFailingDiskAt(Host host, long timeNanos) {
        return struck(host, FaultSpan.Harm.FAILING_DISK).anyMatch(fault -> overlaps(fault, timeNanos, timeNanos));
    }

    private static boolean overlaps(FaultSpan fault, long fromNanos, long toNanos) {
        return fault.beganNanos() <= toNanos && fromNanos <= fault.healedNanos() + SLACK.toNanos();
    }

    private static boolean concerns(FaultSpan fault, String text) {
        return !Collections.disjoint(partitions(fault.detail()), partitions(text));
    }

    private static List<String> partitions(String text) {
        return PARTITION.matcher(text).results().map(MatchResult::group).toList();
    }

    private Stream<FaultSpan> struck(Host host, FaultSpan.Harm harm) {
        return faults.stream()
                .filter(fault -> fault.harm() == harm && fault.hosts().contains(host));
    }
}
