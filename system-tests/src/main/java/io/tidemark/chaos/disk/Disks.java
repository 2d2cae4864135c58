package io.tidemark.chaos.disk;

import io.tidemark.chaos.broker.ForcedSizes;
import io.tidemark.chaos.broker.Switches;
import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.Host;
import io.tidemark.core.log.segment.OffsetIndex;
import io.tidemark.core.log.segment.TimeIndex;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The disks of a run's brokers: {@code data/HOST} and {@code switches/HOST} in its folder. Thread-safe; what the machine refuses is
 * an {@link UncheckedIOException}.
 */
public final class Disks implements AutoCloseable {
    private static final Pattern BESIDE_SEGMENTS =
            Pattern.compile("\\d+\\.(index|timeindex|snapshot|aborts)|leader-epoch-checkpoint|partition\\.metadata");

    private final Path run;
    private final @Nullable UndoJournal journal;
    private final Map<Host, Volume> volumes = new HashMap<>();

    private interface Work<T> {
        T run() throws IOException;
    }

    private Disks(Path run, @Nullable UndoJournal journal) {
        this.run = run.toAbsolutePath();
        this.journal = journal;
    }

    /** Plain directories, whose faults are injected into the broker's files. Needs no root. */
    public static Disks injected(Path run) {
        return new Disks(run, null);
    }

    /** A file system for each broker, which really becomes full or read-only. Needs root. */
    public static Disks mounted(Path run, UndoJournal journal) {
        return new Disks(run, journal);
    }

    /** The host's {@code log.dirs}; the first call makes it. */
    public synchronized Path logDirectory(Host host) {
        Path directory = directory("data", host);
        if (journal != null && !volumes.containsKey(host)) {
            volumes.put(host, new Volume(directory, journal));
        }
        return directory;
    }

    /** The switches that the host's broker is to be started with. */
    public Switches switches(Host host) {
        return new Switches(directory("switches", host));
    }

    /** Breaks the disk until it is healed, whether the broker runs or not. */
    public synchronized void fail(Host host, DiskFault fault) {
        Volume volume = volumes.get(host);
        if (volume != null && fault == DiskFault.FULL) {
            volume.fill();
        } else if (volume != null && fault == DiskFault.READ_ONLY) {
            volume.abort();
        } else {
            switches(host).fileFaults(fault.rules());
        }
    }

    /** Ends the disk's faults. After {@link DiskFault#READ_ONLY} the broker must be down: the disk may be mounted anew. */
    public synchronized void heal(Host host) {
        switches(host).fileFaults("");
        Optional.ofNullable(volumes.get(host)).ifPresent(Volume::heal);
    }

    /**
     * Turns the kill of a broker that is still down into a power loss. Of what was not forced, a file keeps nothing or, every
     * fourth time, a part; the machine gets a new boot id.
     *
     * @return what segments lost, for a person
     */
    public synchronized String losePower(Host host, RandomGenerator random) {
        ForcedSizes forced = switches(host).forcedSizes();
        switches(host).bootId(UUID.randomUUID());
        return unchecked(() -> {
            long lost = 0;
            for (Path file : files(logDirectory(host))) {
                long unforced = Files.size(file) - forced.of(file);
                if (unforced > 0) {
                    long cut = cutOff(host, file, random.nextInt(4) == 0 ? 1 + random.nextLong(unforced) : unforced);
                    lost += file.toString().endsWith(".log") ? cut : 0;
                }
                forced.forget(file);
            }
            return host + " lost " + lost + " unflushed bytes";
        });
    }

    /** Gives the machine of a broker that is down a new boot id, as an orderly reboot does: all that was written stays. */
    public synchronized void reboot(Host host) {
        ForcedSizes forced = switches(host).forcedSizes();
        switches(host).bootId(UUID.randomUUID());
        unchecked(() -> {
            for (Path file : files(logDirectory(host))) {
                forced.forget(file);
            }
            return host;
        });
    }

    /**
     * Flips one bit in a partition of a broker that is down, and says which; empty if it has no records. One flip in three is
     * in a file beside the segments. One in three of the others is in the first bytes of a batch, which no checksum covers.
     */
    public synchronized Optional<String> flipBit(Host host, RandomGenerator random) {
        return anyFile(host, random).map(file -> unchecked(() -> flip(host, file, placeToFlip(file, random), random)));
    }

    /** As {@link #flipBit}, at any byte of a segment. */
    public synchronized Optional<String> flipSegmentBit(Host host, RandomGenerator random) {
        return anySegment(host, random)
                .map(segment -> unchecked(() -> flip(host, segment, random.nextLong(Files.size(segment)), random)));
    }

    /** As {@link #flipBit}, in a record in the middle of the partition's oldest segment; empty unless that is sealed. */
    public synchronized Optional<String> flipSealedBit(Host host, TopicPartition partition, RandomGenerator random) {
        return oldestSealed(host, partition)
                .map(oldest ->
                        unchecked(() -> flip(host, oldest, middleBatch(oldest) + RecordBatch.HEADER_BYTES, random)));
    }

    /**
     * Cuts a file of a partition of a broker that is down, and says where; empty if it has no records. One cut in three is of a file
     * beside the segments. A segment is cut between two batches every third time, an index between two entries every second time.
     */
    public synchronized Optional<String> truncate(Host host, RandomGenerator random) {
        return anyFile(host, random).map(file -> unchecked(() -> cutTo(host, file, placeToCut(file, random))));
    }

    /** As {@link #truncate}, of a segment. */
    public synchronized Optional<String> truncateSegment(Host host, RandomGenerator random) {
        return anySegment(host, random).map(file -> unchecked(() -> cutTo(host, file, placeToCut(file, random))));
    }

    /** As {@link #truncate}: takes the later half of the batches of the partition's newest segment, and leaves a sound file. */
    public synchronized Optional<String> loseTail(Host host, TopicPartition partition) {
        return segments(logDirectory(host).resolve(partition.toString())).stream()
                .max(Comparator.naturalOrder())
                .map(newest -> unchecked(() -> cutTo(host, newest, middleBatch(newest))));
    }

    /** As {@link #loseTail}, of the partition's oldest segment; empty unless that is sealed. */
    public synchronized Optional<String> cutSealed(Host host, TopicPartition partition) {
        return oldestSealed(host, partition).map(oldest -> unchecked(() -> cutTo(host, oldest, middleBatch(oldest))));
    }

    /** Empties the log directory of a broker that is down and marks it as new, as an operator does with a new disk. */
    public synchronized void wipe(Host host) {
        Shell.run(
                "cd " + Shell.quote(logDirectory(host)) + " && find . -mindepth 1 -delete && touch new-log-directory");
    }

    /** Unmounts the disks and leaves their content as plain files. The brokers must be down. */
    @Override
    public synchronized void close() {
        volumes.values().forEach(Volume::close);
    }

    private Optional<Path> oldestSealed(Host host, TopicPartition partition) {
        List<Path> segments = segments(logDirectory(host).resolve(partition.toString()));
        return segments.size() < 2 ? Optional.empty() : Optional.of(segments.getFirst());
    }

    private Optional<Path> anySegment(Host host, RandomGenerator random) {
        List<Path> segments = segments(logDirectory(host));
        return segments.isEmpty() ? Optional.empty() : Optional.of(pick(segments, random));
    }

    /** Only of a partition with records. */
    private Optional<Path> anyFile(Host host, RandomGenerator random) {
        return anySegment(host, random).map(segment -> {
            List<Path> others = unchecked(() -> files(Objects.requireNonNull(segment.getParent()))).stream()
                    .filter(file ->
                            BESIDE_SEGMENTS.matcher(file.toFile().getName()).matches()
                                    && file.toFile().length() > 0)
                    .toList();
            return others.isEmpty() || random.nextInt(3) != 0 ? segment : pick(others, random);
        });
    }

    private static long placeToFlip(Path file, RandomGenerator random) throws IOException {
        long size = Files.size(file);
        if (file.toString().endsWith(".log") && random.nextInt(3) == 0) {
            // An earlier cut may have left less than a header.
            return Math.min(size - 1, pick(batchStarts(file), random) + random.nextInt(RecordBatch.MAGIC_AT + 1));
        }
        return random.nextLong(size);
    }

    private static long placeToCut(Path file, RandomGenerator random) throws IOException {
        String name = file.toString();
        if (name.endsWith(".log") && random.nextInt(3) == 0) {
            return pick(batchStarts(file), random);
        }
        long place = random.nextLong(Files.size(file));
        if (name.endsWith("index") && random.nextBoolean()) {
            return place - place % (name.endsWith(".index") ? OffsetIndex.ENTRY_BYTES : TimeIndex.ENTRY_BYTES);
        }
        return place;
    }

    private static <T> T pick(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Those with records, of a partition's own directory: one that waits for its deletion has a longer name. */
    private static List<Path> segments(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return unchecked(() -> files(directory)).stream()
                .filter(file -> file.toString().matches(".*-\\d+/\\d+\\.log")
                        && file.toFile().length() > 0)
                .toList();
    }

    private static long middleBatch(Path segment) throws IOException {
        List<Long> starts = batchStarts(segment);
        return starts.get(starts.size() / 2);
    }

    /** Ascending positions, at least 0. Behind an earlier damage they may be any bytes of the file. */
    private static List<Long> batchStarts(Path segment) throws IOException {
        List<Long> starts = new ArrayList<>();
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
            long position = 0;
            while (position + RecordBatch.HEADER_BYTES <= file.length()) {
                starts.add(position);
                file.seek(position + RecordBatch.LENGTH_AT);
                position += RecordBatch.ENTRY_OVERHEAD_BYTES + Integer.toUnsignedLong(file.readInt());
            }
        }
        return starts.isEmpty() ? List.of(0L) : starts;
    }

    private String flip(Host host, Path path, long position, RandomGenerator random) throws IOException {
        try (RandomAccessFile file = openToAlter(host, path)) {
            int bit = random.nextInt(Byte.SIZE);
            file.seek(position);
            int flipped = file.read() ^ (1 << bit);
            file.seek(position);
            file.write(flipped);
            return "flipped bit " + bit + " of byte " + position + " of " + run.relativize(path);
        }
    }

    private String cutTo(Host host, Path file, long keptBytes) throws IOException {
        long size = Files.size(file);
        cutOff(host, file, size - keptBytes);
        return "cut " + run.relativize(file) + " from " + size + " to " + keptBytes + " bytes";
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private long cutOff(Host host, Path path, long bytes) throws IOException {
        try (RandomAccessFile file = openToAlter(host, path)) {
            file.setLength(file.length() - bytes);
            return bytes;
        }
    }

    /** A dead broker's sockets may still refer to the pages that it has sent from, and no real fault alters bytes that are under way. */
    private RandomAccessFile openToAlter(Host host, Path file) throws IOException {
        switches(host).forcedSizes().replaceByCopy(file);
        return new RandomAccessFile(file.toFile(), "rw");
    }

    private Path directory(String kind, Host host) {
        return unchecked(() -> Files.createDirectories(run.resolve(kind).resolve(host.toString())));
    }

    private static <T> T unchecked(Work<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
