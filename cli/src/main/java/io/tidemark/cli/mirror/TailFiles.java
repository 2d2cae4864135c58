package io.tidemark.cli.mirror;

import io.tidemark.cli.records.RecordJson;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --save-dir}. Saves the tails of a command in a new directory, one file of JSON lines for each topic, as {@code produce} reads them. */
final class TailFiles {
    private static final Clock CLOCK = new SystemClock();
    private static final Duration POLL = Duration.ofMillis(100);

    @Option(
            names = "--save-dir",
            paramLabel = "DIR",
            defaultValue = ".",
            description = "where a directory for the removed records is created; default: the current directory")
    private Path parent = Path.of(".");

    private @Nullable Path directory;

    /** Before anything is changed. */
    void requireWritable(MirrorSession session, List<Tail> tails) {
        if (tails.stream().anyMatch(tail -> !tail.isEmpty())
                && !(Files.isDirectory(parent) && Files.isWritable(parent))) {
            throw session.failure(
                    ExitCode.USAGE,
                    parent.toAbsolutePath().normalize() + " is not a directory that can be written to",
                    "choose one with --save-dir");
        }
    }

    /** Returns the tails of one topic with their numbers of records. */
    List<Tail> count(MirrorSession session, Metadata.Topic topic, List<Tail> tails) {
        try {
            return copy(session, topic, tails, OutputStream.nullOutputStream(), Optional.empty());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same once they are fsynced. */
    List<Tail> save(MirrorSession session, Metadata.Topic topic, List<Tail> tails) {
        if (tails.stream().allMatch(Tail::isEmpty)) {
            return tails;
        }
        try {
            Path file = directory().resolve(topic.name() + ".jsonl");
            List<Tail> saved;
            try (FileChannel channel =
                    FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
                saved = copy(session, topic, tails, out, Optional.of(file));
                out.flush();
                channel.force(true);
            }
            fsync(directory());
            fsync(parent);
            return saved;
        } catch (IOException e) {
            throw session.failure(
                    ExitCode.FAILED,
                    "cannot save the records of " + topic.name() + ", so they were not removed: " + Failures.words(e),
                    "choose another place with --save-dir");
        }
    }

    /** Only its owner may enter it. */
    private Path directory() throws IOException {
        if (directory == null) {
            String time = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                    .format(Instant.ofEpochMilli(CLOCK.wallMs()).atOffset(ZoneOffset.UTC));
            directory = Files.createTempDirectory(parent.toAbsolutePath().normalize(), "tail-" + time + "-");
        }
        return directory;
    }

    private static void fsync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Behind a transaction that is still open in a mirror, nobody knows yet what commits; all of that is kept. */
    private static List<Tail> copy(
            MirrorSession session, Metadata.Topic topic, List<Tail> tails, OutputStream out, Optional<Path> file)
            throws IOException {
        Reading stable = new Reading(session, topic, Isolation.READ_COMMITTED, out);
        Reading rest = new Reading(session, topic, Isolation.READ_UNCOMMITTED, out);
        for (Tail tail : tails) {
            long stableEnd = Math.max(tail.firstOffset(), tail.log().lastStableOffset());
            stable.add(tail.partition(), tail.firstOffset(), stableEnd);
            rest.add(tail.partition(), stableEnd, tail.log().highWatermark());
        }
        Map<TopicPartition, Long> counts = new HashMap<>();
        stable.run(counts);
        rest.run(counts);
        return tails.stream()
                .map(tail -> {
                    long records = counts.getOrDefault(tail.partition(), 0L);
                    return new Tail(
                            tail.partition(), tail.offset(), tail.log(), records, file.filter(any -> records > 0));
                })
                .toList();
    }

    /** One range in each of some partitions. */
    private static final class Reading {
        private final MirrorSession session;
        private final Metadata.Topic topic;
        private final Isolation isolation;
        private final OutputStream out;
        private final SortedMap<Integer, Long> positions = new TreeMap<>();
        private final Map<TopicPartition, Long> ends = new HashMap<>();

        Reading(MirrorSession session, Metadata.Topic topic, Isolation isolation, OutputStream out) {
            this.session = session;
            this.topic = topic;
            this.isolation = isolation;
            this.out = out;
        }

        void add(TopicPartition partition, long from, long to) {
            if (from < to) {
                positions.put(partition.partition(), from);
                ends.put(partition, to);
            }
        }

        void run(Map<TopicPartition, Long> counts) throws IOException {
            if (ends.isEmpty()) {
                return;
            }
            ClusterOptions cluster = session.cluster();
            ConsumerConfig config = ConsumerConfig.of(cluster.bootstrap())
                    .withOnOutOfRange(ConsumerConfig.OnOutOfRange.FAIL)
                    .withIsolation(isolation);
            try (Consumer consumer = Tidemark.consumer(config, cluster.tls(), cluster.tokens())) {
                consumer.assign(topic.name(), topic.topicId(), positions);
                long movedNs = CLOCK.monotonicNs();
                while (!ends.isEmpty()) {
                    if (poll(consumer, counts)) {
                        movedNs = CLOCK.monotonicNs();
                    } else if (CLOCK.monotonicNs() - movedNs > cluster.timeout().toNanos()) {
                        throw session.failure(
                                ExitCode.TIMED_OUT,
                                "cannot read " + Collections.min(ends.keySet()) + " to its end",
                                "repeat the command");
                    }
                }
            } catch (TidemarkException e) {
                throw cluster.explain(session.what(), e);
            }
        }

        /** Returns whether a range has become shorter. */
        private boolean poll(Consumer consumer, Map<TopicPartition, Long> counts) throws IOException {
            for (ConsumerRecord record : consumer.poll(POLL)) {
                if (record.offset() < ends.getOrDefault(record.partition(), -1L)) {
                    RecordJson.write(record, out);
                    counts.merge(record.partition(), 1L, Long::sum);
                }
            }
            SortedMap<Integer, Long> before = new TreeMap<>(positions);
            ends.keySet().forEach(partition -> positions.put(partition.partition(), consumer.position(partition)));
            ends.entrySet().removeIf(each -> consumer.position(each.getKey()) >= each.getValue());
            return !before.equals(positions);
        }
    }
}
