package io.tidemark.core.checkpoint;

import io.tidemark.core.io.Files;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ClusterMark;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code cluster-mark} in each of a broker's log directories: its {@link ClusterMark} as text lines. Thread-safe.
 *
 * <p>A mark that is missing or old only makes the broker miss a restore of ZooKeeper, so neither a damaged file nor a failed write
 * stops the broker.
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

    private final List<AtomicFile> copies;
    private long writtenCount;
    private boolean closed;

    public ClusterMarkFiles(Files files, List<Path> logDirectories) {
        copies = logDirectories.stream()
                .map(directory -> new AtomicFile(files, directory, FILE_NAME))
                .toList();
    }

    /** The maximum over all directories. */
    public ClusterMark read() {
        ClusterMark highest = ClusterMark.NONE;
        for (AtomicFile copy : copies) {
            Optional<byte[]> content = copy.read();
            try {
                highest = content.isEmpty() ? highest : highest.merge(decode(content.get()));
            } catch (DamagedContentException | NumberFormatException e) {
                LOG.warn("ignoring the damaged {}: {}", copy.path(), e.getMessage());
            }
        }
        return highest;
    }

    /** Writes and fsyncs the mark, unless a later one was written. */
    public synchronized void write(ClusterMark mark) {
        if (closed || mark.count() <= writtenCount) {
            return;
        }
        writtenCount = mark.count();
        byte[] content = encode(mark);
        for (AtomicFile copy : copies) {
            try {
                copy.write(content);
            } catch (KafkaStorageException e) {
                LOG.warn("cannot write {}: {}", copy.path(), e.getMessage());
            }
        }
    }

    /** Waits for a write that is under way and drops all later ones, so that none follows the release of the directories. */
    public synchronized void close() {
        closed = true;
    }

    private static byte[] encode(ClusterMark mark) {
        return new PropertiesText()
                .with(COUNT, Long.toString(mark.count()))
                .with(CONTROLLER_EPOCH, Integer.toString(mark.controllerEpoch()))
                .with(PARTITION_EPOCH, Integer.toString(mark.partitionEpoch()))
                .with(NEXT_PRODUCER_ID, Long.toString(mark.nextProducerId()))
                .with(BROKERS, mark.brokers().stream().map(String::valueOf).collect(Collectors.joining(",")))
                .encode();
    }

    private static ClusterMark decode(byte[] content) throws DamagedContentException {
        PropertiesText text = PropertiesText.decode(content);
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
