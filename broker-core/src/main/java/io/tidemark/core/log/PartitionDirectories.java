package io.tidemark.core.log;

import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sorts what a log directory holds: logs, those that were set aside, what is obsolete and may be deleted, and the rest,
 * which is left alone.
 *
 * <p>A partition directory without its metadata was being created when the power went; it holds nothing and is obsolete. If it
 * does hold something it is somebody else's, or damaged: it is set aside, and as the broker may have lost a replica with it, the
 * {@link BrokerEpochFile} goes first (I11).
 */
final class PartitionDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionDirectories.class);

    private final Files io;
    private final LogDirectory directory;
    private final List<FoundLog> logs = new ArrayList<>();
    private final List<Path> obsolete = new ArrayList<>();
    private final List<Path> setAside = new ArrayList<>();

    PartitionDirectories(Files io, LogDirectory directory) {
        this.io = io;
        this.directory = directory;
        for (String name : directory.names()) {
            if (io.isDirectory(directory.path().resolve(name))) {
                sort(name);
            }
        }
    }

    List<FoundLog> logs() {
        return logs;
    }

    List<Path> obsolete() {
        return obsolete;
    }

    List<Path> setAside() {
        return setAside;
    }

    private void sort(String name) {
        Path path = directory.path().resolve(name);
        Optional<TopicPartition> partition = PartitionDirectoryName.parse(name);
        if (partition.isPresent()) {
            sortPartition(partition.get(), path);
        } else if (PartitionDirectoryName.isBeingDeleted(name)) {
            obsolete.add(path);
        } else if (PartitionDirectoryName.parseStray(name).isPresent()) {
            setAside.add(path);
        } else {
            LOG.warn("ignoring {}: it is not a partition directory", path);
        }
    }

    private void sortPartition(TopicPartition partition, Path path) {
        Optional<PartitionMetadataFile.Content> metadata = new PartitionMetadataFile(io, path).read();
        if (metadata.isPresent()) {
            logs.add(new FoundLog(
                    directory,
                    partition,
                    metadata.get().topicId(),
                    path,
                    metadata.get().denseFrom(),
                    metadata.get().forgottenBelow(),
                    metadata.get().deleted(),
                    metadata.get().restart()));
        } else if (partition.topic().startsWith(".") && !io.exists(path.resolve(PartitionMetadataFile.FILE_NAME))) {
            // A topic may be called so, but so may what desktops and file systems leave at the root of a disk.
            LOG.warn("ignoring {}: it has no partition metadata", path);
        } else if (holdsAnything(path)) {
            new BrokerEpochFile(io, directory.path()).remove();
            Path stray = directory.rename(partition.toString(), PartitionDirectoryName.unidentified(partition));
            setAside.add(stray);
            LOG.error("{} has no readable topic id and was moved aside to {}", path, stray);
        } else {
            obsolete.add(directory.rename(partition.toString(), PartitionDirectoryName.unfinished(partition)));
        }
    }

    /** A directory that was not finished holds at most a temporary file and the empty files of its first segment. */
    private boolean holdsAnything(Path path) {
        try {
            for (String name : io.list(path)) {
                if (!name.endsWith(SegmentFiles.TEMPORARY_SUFFIX)
                        && !(isOfFirstSegment(name) && io.size(path.resolve(name)) == 0)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new KafkaStorageException("list", path, e);
        }
    }

    private static boolean isOfFirstSegment(String name) {
        return Stream.of(SegmentFiles.LOG_SUFFIX, SegmentFiles.INDEX_SUFFIX, SegmentFiles.TIME_INDEX_SUFFIX)
                .anyMatch(suffix -> SegmentFiles.offsetIn(name, suffix).orElse(-1) == 0);
    }
}
