package io.tidemark.core.checkpoint;

import io.tidemark.core.io.Files;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ClusterMark;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code cluster-mark} in each of a broker's log directories: its {@link ClusterMark} and its ceiling on leader epochs, as text lines. Thread-safe.
 *
 * <p>A mark that is missing or old only makes the broker miss a restore of ZooKeeper, so neither a damaged file nor a failed write
 * stops the broker. Only {@link #requireCeiling} fails, and only if no directory takes the file.
 */
public final class ClusterMarkFiles {
    /** Name of the file in a log directory. */
    public static final String FILE_NAME = "cluster-mark";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterMarkFiles.class);
    private static final String COUNT = "count";
    private static final String CONTROLLER_EPOCH = "controller.epoch";
    private static final String PARTITION_EPOCH = "partition.epoch";
    private static final String NEXT_PRODUCER_ID = "next.producer.id";
    private static final String BROKERS = "brokers";
    private static final String EPOCH_CEILING = "epoch.ceiling";
    private static final int NO_CEILING = -1;

    private final List<AtomicFile> copies;
    private ClusterMark latest = ClusterMark.NONE;
    private long writtenCount;
    private boolean closed;
    private volatile int ceiling = NO_CEILING;
    private volatile List<String> failures = List.of();

    public ClusterMarkFiles(Files files, List<Path> logDirectories) {
        copies = logDirectories.stream()
                .map(directory -> new AtomicFile(files, directory, FILE_NAME))
                .toList();
    }

    /** The maximum over all directories. Also reads the {@link #ceiling}, so it must precede the first write. */
    public synchronized ClusterMark read() {
        latest = ClusterMark.NONE;
        for (AtomicFile copy : copies) {
            Optional<byte[]> content = copy.read();
            try {
                if (content.isPresent()) {
                    PropertiesText text = PropertiesText.decode(content.get());
                    latest = latest.merge(decode(text));
                    raiseCeiling(
                            text.optional(EPOCH_CEILING).map(Integer::parseInt).orElse(NO_CEILING));
                }
            } catch (DamagedContentException | NumberFormatException e) {
                LOG.warn("ignoring the damaged {}: {}", copy.path(), e.getMessage());
            }
        }
        return latest;
    }

    /** The highest ceiling that is durable in any directory; -1 if there is none. Never waits for a write. */
    public int ceiling() {
        return ceiling;
    }

    /** What went wrong in the last write, one text for each directory that failed. Never waits for a write. */
    public List<String> failures() {
        return failures;
    }

    /** Writes and fsyncs the mark, unless a later one was written. */
    public void write(ClusterMark mark) {
        write(mark, NO_CEILING);
    }

    /** The same, and raises the ceiling with it. */
    public synchronized void write(ClusterMark mark, int wantedCeiling) {
        if (!closed && mark.count() > writtenCount) {
            writtenCount = mark.count();
            latest = mark;
            var _ = writeCopies(wantedCeiling);
        }
    }

    /**
     * Returns once the ceiling is at least that high.
     *
     * @throws KafkaStorageException if no directory can store it
     */
    public synchronized void requireCeiling(int wantedCeiling) {
        if (closed) {
            throw new IllegalStateException("the log directories are released");
        }
        List<KafkaStorageException> failed = ceiling < wantedCeiling ? writeCopies(wantedCeiling) : List.of();
        if (ceiling < wantedCeiling) {
            throw failed.getFirst();
        }
    }

    private List<KafkaStorageException> writeCopies(int wantedCeiling) {
        byte[] content = encode(latest, Math.max(ceiling, wantedCeiling));
        List<KafkaStorageException> failed = new ArrayList<>();
        for (AtomicFile copy : copies) {
            try {
                copy.write(content);
                raiseCeiling(wantedCeiling);
            } catch (KafkaStorageException e) {
                LOG.warn("cannot write {}: {}", copy.path(), e.getMessage());
                failed.add(e);
            }
        }
        failures = failed.stream().map(e -> String.valueOf(e.getMessage())).toList();
        return failed;
    }

    private void raiseCeiling(int durable) {
        if (durable > ceiling) {
            ceiling = durable;
        }
    }

    /** Waits for a write that is under way and drops all later ones, so that none follows the release of the directories. */
    public synchronized void close() {
        closed = true;
    }

    private static byte[] encode(ClusterMark mark, int epochCeiling) {
        PropertiesText text = new PropertiesText()
                .with(COUNT, Long.toString(mark.count()))
                .with(CONTROLLER_EPOCH, Integer.toString(mark.controllerEpoch()))
                .with(PARTITION_EPOCH, Integer.toString(mark.partitionEpoch()))
                .with(NEXT_PRODUCER_ID, Long.toString(mark.nextProducerId()))
                .with(BROKERS, mark.brokers().stream().map(String::valueOf).collect(Collectors.joining(",")));
        return (epochCeiling == NO_CEILING ? text : text.with(EPOCH_CEILING, Integer.toString(epochCeiling))).encode();
    }

    private static ClusterMark decode(PropertiesText text) throws DamagedContentException {
        SortedSet<Integer> brokers = new TreeSet<>();
        for (String id :
                text.optional(BROKERS).map(ids -> List.of(ids.split(",", -1))).orElse(List.of())) {
            brokers.add(Integer.valueOf(id));
        }
        return new ClusterMark(
                text.requiredNumber(COUNT),
                Integer.parseInt(text.required(CONTROLLER_EPOCH)),
                Integer.parseInt(text.required(PARTITION_EPOCH)),
                text.requiredNumber(NEXT_PRODUCER_ID),
                brokers);
    }
}
