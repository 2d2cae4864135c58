package io.tidemark.chaos.run;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.FaultSpan.Harm;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.schedule.Scenario;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a scenario must show beyond the checks of every run. Those already cover that nothing is lost or served damaged, that
 * every broker returns, and that the replicas end up equal.
 */
final class Expectations {
    private static final int STORAGE_FAILURE_STATUS = 3;
    private static final Pattern SEGMENT = Pattern.compile("([^/ ]+)/\\d{20}\\.log");

    private Expectations() {}

    /** One sentence for each expectation that the run did not meet. */
    static List<String> unmet(Scenario scenario, RunFolder folder) {
        Stream<FaultSpan> harmful = folder.faults().stream().filter(fault -> fault.harm() != Harm.NONE);
        return switch (scenario) {
            case BAD_DISK_LEADER, BAD_DISK_NEW_FOLLOWER ->
                harmful.flatMap(fault ->
                                haltsAlone(
                                        fault,
                                        folder.exits(),
                                        folder.samples(),
                                        folder.run().workload().partitions())
                                        .stream())
                        .toList();
            case DAMAGED_REPLICA ->
                harmful.filter(fault -> !isDetected(
                                fault, lines(folder.log(fault.hosts().get(0)))))
                        .map(fault -> "the broker never reported this damage: " + fault.detail())
                        .toList();
            default -> List.of();
        };
    }

    /** The broker halts with status 3, and every partition commits records between then and the disk's repair (S14). */
    static List<String> haltsAlone(
            FaultSpan fault, List<ProcessExit> exits, List<Sample> samples, List<TopicPartition> partitions) {
        String subject = fault.hosts().get(0) + " under " + fault.nemesis();
        Optional<ProcessExit> halt = exits.stream()
                .filter(exit -> fault.hosts().contains(exit.host())
                        && exit.timeNanos() >= fault.beganNanos()
                        && exit.timeNanos() <= fault.healedNanos())
                .findFirst()
                .filter(exit -> exit.status() == STORAGE_FAILURE_STATUS);
        if (halt.isEmpty()) {
            return List.of(subject + " did not halt with status 3");
        }
        return IntStream.range(0, partitions.size())
                .filter(key -> highest(samples, key, fault.healedNanos(), Sample.Partition::highWatermark)
                        <= highest(samples, key, halt.get().timeNanos(), Sample.Partition::logEndOffset))
                .mapToObj(key -> partitions.get(key) + " committed nothing new while " + subject + " was down")
                .toList();
    }

    /** Whether the broker warned of the damaged segment's directory (S5). */
    static boolean isDetected(FaultSpan fault, List<String> log) {
        Matcher segment = SEGMENT.matcher(fault.detail());
        return segment.find()
                && log.stream()
                        .anyMatch(line -> (line.contains(" WARN ") || line.contains(" ERROR "))
                                && line.contains("/" + segment.group(1)));
    }

    private static long highest(
            List<Sample> samples, int key, long untilNanos, Function<Sample.Partition, Long> offset) {
        return samples.stream()
                .filter(sample -> sample.timeNanos() <= untilNanos)
                .flatMap(sample -> sample.partition(key).stream())
                .map(offset)
                .reduce(-1L, Math::max);
    }

    private static List<String> lines(Path log) {
        try {
            return Files.readAllLines(log);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + log, e);
        }
    }
}
