package io.tidemark.mirror.check;

import io.tidemark.kafka.wire.messages.DescribeLogDirsMessages;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.sync.InTurn;
import io.tidemark.mirror.sync.SourceOffsets;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The sizes, first batches and speed of the source's partitions that are no mirrors yet. Confined to the source's loop. */
final class LogSample {
    /** ListOffsets' time for the first offset that is not only in the tier (KIP-405). */
    private static final long EARLIEST_LOCAL = -4;

    private static final int PARTITIONS_PER_REQUEST = 5_000;
    private static final int MEASURED_PARTITIONS = 1_000;

    private final Inspection inspection;
    private final SortedMap<TopicPartition, Log> logs = new TreeMap<>();
    private long bytesPerSecond = -1;

    /** What is known of a partition; -1 for what is not. */
    static final class Log {
        long startOffset = -1;
        long localStartOffset = -1;
        long endOffset = -1;
        long localBytes = -1;
        double sampledBytesPerOffset = -1;
        boolean isTiered;

        boolean hasRecords() {
            return startOffset >= 0 && endOffset > startOffset;
        }

        /** Whether the source has given the size, so that it need not be inferred from offsets. */
        boolean isExact() {
            return (localBytes >= 0 && (!isTiered || localStartOffset == startOffset))
                    || (startOffset >= 0 && startOffset == endOffset);
        }

        /** With the tier. */
        double bytes() {
            if (isExact()) {
                return Math.max(0, localBytes);
            }
            double bytesPerOffset = localBytes > 0 && localStartOffset >= 0 && endOffset > localStartOffset
                    ? (double) localBytes / (endOffset - localStartOffset)
                    : sampledBytesPerOffset;
            return hasRecords() && bytesPerOffset >= 0 ? bytesPerOffset * (endOffset - startOffset) : -1;
        }
    }

    LogSample(Inspection inspection) {
        this.inspection = inspection;
        inspection.partitions(inspection.newTopics()).forEach(name -> logs.put(name, new Log()));
    }

    /** Empty if a response names what no partition can be. */
    static Optional<TopicPartition> name(String topic, int number) {
        return topic.isEmpty() || number < 0 ? Optional.empty() : Optional.of(new TopicPartition(topic, number));
    }

    SortedMap<TopicPartition, Log> logs() {
        return logs;
    }

    /** -1 if it was not measured. */
    long bytesPerSecond() {
        return bytesPerSecond;
    }

    CompletableFuture<Void> measure(SortedMap<String, TopicCheck.Kept> topics) {
        logs.forEach((name, log) -> log.isTiered = Optional.ofNullable(topics.get(name.topic()))
                .filter(TopicCheck.Kept::isTieredThere)
                .isPresent());
        var byLeader = SourceOffsets.byLeader(inspection.metadata(), logs.keySet());
        return CompletableFuture.allOf(
                        offsets(OffsetQueries.EARLIEST, log -> true, (log, offset) -> log.startOffset = offset),
                        offsets(OffsetQueries.LATEST, log -> true, (log, offset) -> log.endOffset = offset),
                        offsets(EARLIEST_LOCAL, log -> log.isTiered, (log, offset) -> log.localStartOffset = offset),
                        inspection.atEachBroker(
                                Area.SIZE,
                                "the sizes of a broker's logs",
                                broker -> InTurn.slices(
                                        byLeader.getOrDefault(broker, new TreeMap<>())
                                                .keySet(),
                                        PARTITIONS_PER_REQUEST,
                                        slice -> sizes(broker, slice))))
                .thenCompose(read -> inspection.orUnknown(Area.RETENTION, "the speed of the copy", speed()));
    }

    private CompletableFuture<Void> offsets(long time, Predicate<Log> isWanted, BiConsumer<Log, Long> store) {
        List<TopicPartition> names =
                logs.keySet().stream().filter(name -> isWanted.test(log(name))).toList();
        return SourceOffsets.read(inspection.source(), inspection.metadata(), names, time)
                .thenAccept(found -> found.forEach((name, each) -> store.accept(log(name), each.offset())));
    }

    private CompletableFuture<Void> sizes(int broker, List<TopicPartition> partitions) {
        Map<TopicPartition, Log> asked = new LinkedHashMap<>();
        partitions.forEach(name -> asked.put(name, log(name)));
        DescribeLogDirsMessages.Request request = new DescribeLogDirsMessages.Request(
                OffsetQueries.byTopic(asked, (number, log) -> number, DescribeLogDirsMessages.Topic::new));
        return inspection
                .source()
                .call(broker, DescribeLogDirsMessages.API, request)
                .thenAccept(response -> {
                    Inspection.require(response.errorCode(), "DESCRIBE");
                    response.results().stream()
                            .flatMap(directory -> directory.topics().stream())
                            .forEach(topic -> topic.partitions()
                                    .forEach(each -> name(topic.name(), each.partitionIndex())
                                            .map(asked::get)
                                            .ifPresent(log ->
                                                    log.localBytes = Math.max(log.localBytes, each.partitionSize()))));
                });
    }

    /** Reads the largest partition, and with it others of its leader: one small partition would measure only the latency. */
    private CompletableFuture<Void> speed() {
        List<TopicPartition> bySize = logs.keySet().stream()
                .filter(name -> log(name).hasRecords())
                .sorted(Comparator.comparingDouble(
                                (TopicPartition name) -> -log(name).bytes())
                        .thenComparingLong(name -> log(name).startOffset - log(name).endOffset))
                .toList();
        if (bySize.isEmpty()) {
            return CompletableFuture.allOf();
        }
        int broker = leader(bySize.getFirst());
        Map<TopicPartition, Log> read = new LinkedHashMap<>();
        bySize.stream()
                .filter(name -> leader(name) == broker)
                .limit(MEASURED_PARTITIONS)
                .forEach(name -> read.put(name, log(name)));
        return FetchProbe.at(inspection, broker, probe -> probe.speed(read).thenAccept(rate -> bytesPerSecond = rate));
    }

    /** Of a partition that has given its offsets. */
    private int leader(TopicPartition name) {
        return inspection.metadata().leader(name).orElseThrow().brokerId();
    }

    CompletableFuture<Void> readFirstBatches() {
        logs.forEach((name, log) -> {
            if (log.startOffset < 0 || log.endOffset < 0) {
                inspection
                        .findings()
                        .addPartition(Verdict.UNKNOWN, Area.FORMATS, "no leader has given its offsets", name);
            }
        });
        var byLeader = SourceOffsets.byLeader(
                inspection.metadata(),
                logs.keySet().stream().filter(name -> log(name).hasRecords()).toList());
        return inspection.atEachBroker(Area.FORMATS, "the first batches at a broker", broker -> {
            Map<TopicPartition, Log> led = new LinkedHashMap<>();
            byLeader.getOrDefault(broker, new TreeMap<>()).keySet().forEach(name -> led.put(name, log(name)));
            return led.isEmpty()
                    ? CompletableFuture.allOf()
                    : FetchProbe.at(inspection, broker, probe -> probe.firstBatches(led));
        });
    }

    private Log log(TopicPartition name) {
        return Objects.requireNonNull(logs.get(name));
    }
}
