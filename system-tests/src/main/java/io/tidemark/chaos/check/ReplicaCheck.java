package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.ClusterView;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.core.log.offline.LogFileReader;
import io.tidemark.core.log.offline.LogFiles;
import io.tidemark.core.log.offline.StoredBatch;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.Cleanup;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.ReplicaComparison;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the files that the stopped brokers left. The last samples say who is in sync and up to which high
 * watermark; the workload's logs all start at offset 0, on disk or in the tier. One partition is in memory at a time.
 */
final class ReplicaCheck {
    private static final int MAX_DEPTH = 5;

    private final RunFolder folder;
    private final List<Example> differences = new ArrayList<>();
    private final List<Example> damages = new ArrayList<>();
    private long batches;

    /** What was found, and in how many batches. */
    record Result(List<Finding> findings, long batches) {}

    private ReplicaCheck(RunFolder folder) {
        this.folder = folder;
    }

    static Result compare(
            RunFolder folder,
            List<TopicPartition> partitions,
            ClusterView view,
            Map<TopicPartition, ReplicaComparison.Replica> tiers) {
        ReplicaCheck check = new ReplicaCheck(folder);
        for (int key = 0; key < partitions.size(); key++) {
            check.compare(key, partitions.get(key), view, Optional.ofNullable(tiers.get(partitions.get(key))));
        }
        return new Result(
                List.of(
                        Finding.of(
                                "replicas-differ",
                                "in-sync replicas, or their tier, hold different committed records",
                                check.differences),
                        Finding.of(
                                "replica-damaged",
                                "an in-sync replica's files are still damaged at the end",
                                check.damages)),
                check.batches);
    }

    private void compare(
            int key, TopicPartition partition, ClusterView view, Optional<ReplicaComparison.Replica> tier) {
        Cleanup cleanup = partition.topic().equals(WorkloadPlan.KEYED) ? Cleanup.COMPACT : Cleanup.DELETE;
        List<ReplicaComparison.Replica> replicas = new ArrayList<>();
        for (int broker : view.state(key).map(Sample.Partition::isr).orElse(List.of())) {
            long highWatermark = view.replica(key, broker)
                    .map(Sample.Partition::highWatermark)
                    .orElse(0L);
            int known = damages.size();
            List<BatchMark> marks = read(broker, partition, cleanup);
            long start = Math.min(
                    marks.isEmpty() ? highWatermark : marks.getFirst().baseOffset(),
                    tier.map(ReplicaComparison.Replica::highWatermark).orElse(0L));
            // Replicas that all lack the same records would compare as equal. A bad batch is not told again as a gap.
            if (damages.size() == known) {
                firstGap(marks, start, highWatermark)
                        .ifPresent(gap -> damages.add(
                                Example.of(Example.NO_TIME, partition + " on broker " + broker + " " + gap)));
            }
            replicas.add(new ReplicaComparison.Replica(broker, start, highWatermark, marks));
        }
        ReplicaComparison.of(cleanup)
                .difference(replicas)
                .or(() -> tier.flatMap(stored -> differenceFromTier(stored, replicas)))
                .ifPresent(text -> differences.add(Example.of(Example.NO_TIME, partition + ": " + text)));
    }

    /** One replica at a time, since each has another local start. */
    private static Optional<String> differenceFromTier(
            ReplicaComparison.Replica tier, List<ReplicaComparison.Replica> replicas) {
        return replicas.stream()
                .map(replica -> replica.highWatermark() > tier.highWatermark()
                        ? Optional.of("the tier ends at " + tier.highWatermark() + ", below the high watermark "
                                + replica.highWatermark())
                        : ReplicaComparison.of(Cleanup.DELETE)
                                .difference(List.of(tier, replica))
                                .map(text -> text + " (broker " + tier.brokerId() + " is the tier)"))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** In a compacted log too: the cleaner leaves a placeholder for what it removes (decision 0007). */
    private static Optional<String> firstGap(List<BatchMark> marks, long start, long highWatermark) {
        long end = start;
        for (BatchMark mark : marks) {
            if (end < highWatermark && mark.baseOffset() != end) {
                return Optional.of(
                        "has a batch at offset " + mark.baseOffset() + " where offset " + end + " was expected");
            }
            end = mark.lastOffset() + 1;
        }
        return end < highWatermark
                ? Optional.of("ends at " + end + ", below its high watermark " + highWatermark)
                : Optional.empty();
    }

    private List<BatchMark> read(int broker, TopicPartition partition, Cleanup cleanup) {
        Path data = folder.data(new Host(Host.Role.BROKER, broker));
        PathMatcher isSegment = data.getFileSystem().getPathMatcher("glob:**/" + partition + "/*.log");
        List<BatchMark> marks = new ArrayList<>();
        try (Stream<Path> files = Files.walk(data, MAX_DEPTH)) {
            for (Path segment : files.filter(isSegment::matches).sorted().toList()) {
                readSegment(segment, cleanup, marks)
                        .ifPresent(damage -> damages.add(
                                Example.of(Example.NO_TIME, folder.root().relativize(segment) + ": " + damage)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + partition + " under " + data, e);
        }
        batches += marks.size();
        return marks;
    }

    /** Adds the segment's batches up to the first damage, and answers that. */
    private static Optional<String> readSegment(Path segment, Cleanup cleanup, List<BatchMark> marks)
            throws IOException {
        try (LogFileReader reader = LogFiles.log(segment)) {
            for (Optional<StoredBatch> next = reader.next(); next.isPresent(); next = reader.next()) {
                StoredBatch batch = next.get();
                if (!batch.isCrcValid()) {
                    return Optional.of("wrong checksum in the batch at offset " + batch.baseOffset());
                }
                List<RecordMark> records = cleanup == Cleanup.COMPACT
                        ? reader.records(batch).stream().map(ReplicaCheck::mark).toList()
                        : List.of();
                marks.add(new BatchMark(
                        batch.baseOffset(), batch.lastOffset(), batch.leaderEpoch(), batch.crc(), records));
            }
            return reader.fault();
        }
    }

    private static RecordMark mark(LogRecord record) {
        return new RecordMark(record.offset(), text(record.key()), text(record.value()));
    }

    private static @Nullable String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? null
                : StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }
}
