package io.tidemark.chaos.run;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.FaultSpan.Harm;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.schedule.Scenario;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a scenario must show beyond the conditions that it waits for and the checks of every run. Those already cover that nothing is lost or served damaged, that
 * every broker returns, and that the replicas end up equal.
 */
final class Expectations {
    private static final int STORAGE_FAILURE_STATUS = 3;
    private static final Pattern SEGMENT = Pattern.compile("([^/ ]+)/\\d{20}\\.log");
    private static final Pattern PROCESS_START = Pattern.compile(Recording.PROCESS_START);

    /** The first storage failure of a process follows the news that a log diverges, and is one of that log. */
    private static final Pattern HALT_AT_CUT =
            Pattern.compile(" (\\S+) diverges from its leader(?s:.*?)storage failure: the broker halts\\R.*\\1\\b");

    private Expectations() {}

    /** One sentence for each expectation that the run did not meet. */
    static List<String> unmet(Scenario scenario, RunFolder folder) {
        List<FaultSpan> harmful = folder.faults().stream()
                .filter(fault -> fault.harm() != Harm.NONE)
                .toList();
        Stream<Optional<String>> complaints = switch (scenario) {
            case BAD_DISK_LEADER -> harmful.stream().map(fault -> halts(fault, folder.exits()));
            case BAD_DISK_NEW_FOLLOWER ->
                harmful.stream()
                        .map(fault -> halts(fault, folder.exits())
                                .or(() -> haltsAsNewFollower(fault, processLog(folder, fault, fault.beganNanos()))));
            // In sync mode there may be nothing to take.
            case POWER_LOSS_ASYNC, BLACKOUT_ASYNC -> folder.faults().stream().map(Expectations::takesBytes);
            case DAMAGED_REPLICA, SILENT_DAMAGE, COMPACTED_DAMAGE ->
                harmful.stream()
                        .flatMap(fault -> Stream.of(
                                isPassedOver(
                                        fault,
                                        folder.samples(),
                                        folder.run().workload().partitions()),
                                isCutOut(fault, processLog(folder, fault, fault.healedNanos()))));
            default -> Stream.empty();
        };
        return complaints.flatMap(Optional::stream).toList();
    }

    /** The broker's first exit under the fault has status 3. */
    static Optional<String> halts(FaultSpan fault, List<ProcessExit> exits) {
        boolean halted = exits.stream()
                .filter(exit -> fault.hosts().contains(exit.host())
                        && exit.timeNanos() >= fault.beganNanos()
                        && exit.timeNanos() <= fault.healedNanos())
                .limit(1)
                .anyMatch(exit -> exit.status() == STORAGE_FAILURE_STATUS);
        return unless(halted, fault, "did not halt with status 3");
    }

    static Optional<String> haltsAsNewFollower(FaultSpan fault, String log) {
        return unless(
                HALT_AT_CUT.matcher(log).find(),
                fault,
                "did not halt while truncating a log that diverges from its new leader");
    }

    /** A power loss that takes nothing is only a kill. */
    static Optional<String> takesBytes(FaultSpan fault) {
        return unless(!fault.detail().contains(" lost 0 "), fault, "had no unflushed data to lose");
    }

    /** The broker finds the damage and cuts it out: at its start, or later as a follower outside the ISR. */
    static Optional<String> isCutOut(FaultSpan fault, String log) {
        Pattern cut = Pattern.compile(
                "[ /]" + Pattern.quote(damaged(fault))
                        + "(/\\d+\\.log is (cut|truncated)|: (a hole|offsets are missing) between| ends at| was committed up to| is fetched again from)");
        return unless(cut.matcher(log).find(), fault, "never reported that it truncated the damaged data");
    }

    /** The first leader after the damage is another broker: only from such a one can the copy be healed. */
    static Optional<String> isPassedOver(FaultSpan fault, List<Sample> samples, List<TopicPartition> partitions) {
        int key = damagedKey(fault, partitions);
        long epoch = highestEpoch(samples, key, fault.beganNanos());
        boolean passedOver = samples.stream()
                .flatMap(sample -> sample.partition(key).stream())
                .filter(state -> state.leader() >= 0 && state.leaderEpoch() > epoch)
                .min(Comparator.comparingInt(Sample.Partition::leaderEpoch))
                .filter(first -> first.leader() != fault.hosts().getFirst().id())
                .isPresent();
        return unless(passedOver, fault, "was not skipped in favour of an intact replica after leader epoch " + epoch);
    }

    private static int damagedKey(FaultSpan fault, List<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::toString).toList().indexOf(damaged(fault));
    }

    private static Optional<String> unless(boolean met, FaultSpan fault, String complaint) {
        return met ? Optional.empty() : Optional.of(fault.hosts() + " " + complaint + " (" + fault.detail() + ")");
    }

    private static String damaged(FaultSpan fault) {
        Matcher segment = SEGMENT.matcher(fault.detail());
        return segment.find() ? segment.group(1) : "no partition";
    }

    private static long highestEpoch(List<Sample> samples, int key, long untilNanos) {
        return samples.stream()
                .filter(sample -> sample.timeNanos() <= untilNanos)
                .flatMap(sample -> sample.partition(key).stream())
                .mapToLong(Sample.Partition::leaderEpoch)
                .reduce(-1L, Math::max);
    }

    /** What the struck broker's process of that time logged, so that one round's lines prove nothing for another. */
    private static String processLog(RunFolder folder, FaultSpan fault, long timeNanos) {
        Host host = fault.hosts().getFirst();
        long earlier = folder.exits().stream()
                .filter(exit -> exit.host().equals(host) && exit.timeNanos() < timeNanos)
                .count();
        Path log = folder.log(host);
        try {
            return PROCESS_START
                    .splitAsStream(Files.readString(log, StandardCharsets.ISO_8859_1))
                    .skip(earlier + 1)
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + log, e);
        }
    }
}
