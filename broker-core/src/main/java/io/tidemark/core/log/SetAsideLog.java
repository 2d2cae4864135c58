package io.tidemark.core.log;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.internal.LogRestart;
import io.tidemark.core.log.segment.OffsetIndex;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.internal.LogHistory;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A log in a directory that was set aside. It is not loaded; the few files that describe it are read once, when first needed. */
final class SetAsideLog {
    private static final int INDEX_POSITION_BYTES = Integer.BYTES;

    private final Files io;
    private final LogDirectory directory;
    private final Path path;
    private final PartitionDirectoryName.Stray name;
    private @Nullable Content content;

    /**
     * What the files say.
     *
     * @param startOffset as the epoch file has it, which follows deletions of records; checkpoints have dropped the log
     */
    record Content(long sizeBytes, long startOffset, LogEnd end, int highestEpoch, long denseFrom, LogRestart restart) {
        /** Present for a restart only. The high watermark is unknown, so all counts as committed, as in a log without a history. */
        Optional<LogHistory> history() {
            return restart.equals(LogRestart.NONE)
                    ? Optional.empty()
                    : Optional.of(new LogHistory(
                            end.offset(),
                            end.lastEpoch(),
                            new TreeMap<>(),
                            Optional.empty(),
                            restart.leaderEpoch(),
                            false));
        }
    }

    /** @param path has a name that {@link PartitionDirectoryName#parseStray} accepts */
    SetAsideLog(Files io, LogDirectory directory, Path path) {
        this.io = io;
        this.directory = directory;
        this.path = path;
        this.name = PartitionDirectoryName.parseStray(String.valueOf(path.getFileName()))
                .orElseThrow();
    }

    LogDirectory directory() {
        return directory;
    }

    Path path() {
        return path;
    }

    PartitionDirectoryName.Stray name() {
        return name;
    }

    /** @throws KafkaStorageException if a file cannot be read */
    synchronized Content content() {
        if (content == null) {
            try {
                content = read();
            } catch (IOException e) {
                throw new KafkaStorageException("read", path, e);
            }
        }
        return content;
    }

    private Content read() throws IOException {
        NavigableSet<Long> bases = SegmentFiles.offsetsIn(io.list(path), SegmentFiles.LOG_SUFFIX);
        long sizeBytes = 0;
        for (long base : bases) {
            sizeBytes += io.size(new SegmentFiles(path, base).log());
        }
        LogEnd end = bases.isEmpty()
                ? new LogEnd(0, 0, LeaderEpochHistory.NO_EPOCH)
                : endOf(new SegmentFiles(path, bases.last()));
        List<EpochStart> epochs = new LeaderEpochCheckpoint(io, path).read().orElse(List.of());
        Optional<PartitionMetadataFile.Content> metadata = new PartitionMetadataFile(io, path).read();
        return new Content(
                sizeBytes,
                epochs.isEmpty() ? 0 : Math.min(epochs.getFirst().startOffset(), end.offset()),
                end,
                epochs.stream().mapToInt(EpochStart::epoch).reduce(end.lastEpoch(), Math::max),
                metadata.map(PartitionMetadataFile.Content::denseFrom).orElse(GapBound.UNKNOWN),
                metadata.map(PartitionMetadataFile.Content::restart).orElse(LogRestart.NONE));
    }

    private LogEnd endOf(SegmentFiles last) throws IOException {
        Optional<LogEnd> end = lastBatch(last, lastIndexedPosition(last));
        if (end.isEmpty()) {
            end = lastBatch(last, 0);
        }
        return end.isPresent()
                ? end.get()
                : new LogEnd(last.base(), 0, new ProducerSnapshots(io, path).epochAtRoll(last.base(), last.base()));
    }

    private long lastIndexedPosition(SegmentFiles segment) throws IOException {
        if (!io.exists(segment.index()) || io.size(segment.index()) < OffsetIndex.ENTRY_BYTES) {
            return 0;
        }
        try (FileHandle index = io.openForRead(segment.index())) {
            ByteBuffer position = ByteBuffer.allocate(INDEX_POSITION_BYTES);
            index.readFully(position, index.size() - INDEX_POSITION_BYTES);
            return Math.max(0, position.getInt(0));
        }
    }

    /** Walks batch headers from that position to the end of the file, or to the first that is none. */
    private Optional<LogEnd> lastBatch(SegmentFiles segment, long from) throws IOException {
        Optional<LogEnd> end = Optional.empty();
        try (FileHandle file = io.openForRead(segment.log())) {
            ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
            long position = from;
            while (file.read(header.clear(), position) == RecordBatch.HEADER_BYTES) {
                int length = header.getInt(RecordBatch.LENGTH_AT);
                position += RecordBatch.ENTRY_OVERHEAD_BYTES + (long) length;
                if (header.get(RecordBatch.MAGIC_AT) != RecordBatch.MAGIC
                        || length < RecordBatch.MIN_LENGTH
                        || position > file.size()) {
                    break;
                }
                RecordBatch batch = RecordBatch.headerAt(header, 0);
                end = Optional.of(new LogEnd(batch.nextOffset(), position, batch.partitionLeaderEpoch()));
            }
        }
        return end;
    }
}
