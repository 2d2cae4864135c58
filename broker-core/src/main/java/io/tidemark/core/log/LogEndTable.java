package io.tidemark.core.log;

import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.model.TopicId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.zip.CRC32C;

/**
 * {@code log-ends} of a log directory: where each of its logs ends, kept current by every append.
 *
 * <p>A killed broker keeps its incarnation because the page cache has survived it. A file that has lost whole
 * batches since looks like one that never had them, and checkpoints lag by seconds; this record tells the two apart (I11). It is
 * never forced and counts on the same boot only. Each log has a slot, which is overwritten in place and never straddles a page:
 *
 * <pre>
 *    0  topic id       16 bytes
 *   16  partition      int32
 *   20  end offset     int64
 *   28  last epoch     int32
 *   32  CRC-32C        uint32, of the boot id and the bytes above; a slot with a wrong one is free
 *   36  zeros          up to 64
 * </pre>
 *
 * <p>Thread-safe. Only taking and freeing a slot take the monitor.
 */
final class LogEndTable implements Closeable {
    static final String FILE_NAME = "log-ends";

    private static final int SLOT_BYTES = 64;
    private static final int CRC_AT = 32;
    private static final int MAX_FILE_BYTES = SLOT_BYTES << 20;
    private static final long NOWHERE = -1;

    private final FileHandle file;
    private final byte[] bootId;
    private final Map<Key, Slot> unclaimed = new LinkedHashMap<>();
    private final Queue<Long> free = new ArrayDeque<>();
    private long sizeBytes;

    private record Key(TopicId topicId, int partition) {}

    private LogEndTable(FileHandle file, String bootId) {
        this.file = file;
        this.bootId = bootId.getBytes(StandardCharsets.UTF_8);
    }

    /** Creates the file if it is missing. What is damaged in it says nothing. */
    static LogEndTable open(Files io, Path logDirectory, String bootId) throws IOException {
        LogEndTable ends = new LogEndTable(io.openForAppend(logDirectory.resolve(FILE_NAME)), bootId);
        try {
            ends.read();
            return ends;
        } catch (IOException e) {
            try (ends) {
                throw e;
            }
        }
    }

    private synchronized void read() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(file.content(MAX_FILE_BYTES));
        sizeBytes = (long) content.limit() - content.limit() % SLOT_BYTES;
        file.truncate(sizeBytes);
        for (int at = 0; at < sizeBytes; at += SLOT_BYTES) {
            ByteBuffer bytes = content.slice(at, SLOT_BYTES);
            if (bytes.getInt(CRC_AT) == crcOf(bytes)) {
                Slot slot = new Slot(new Key(new TopicId(bytes.getLong(), bytes.getLong()), bytes.getInt()), at);
                slot.last = Optional.of(new LogEndRecorder.End(bytes.getLong(), bytes.getInt()));
                unclaimed.put(slot.key, slot);
            } else {
                free.add((long) at);
            }
        }
    }

    /** The witness of a log that is being loaded or created. */
    synchronized LogEndRecorder claim(TopicId topicId, int partition) {
        Key key = new Key(topicId, partition);
        Slot known = unclaimed.remove(key);
        return known != null ? known : new Slot(key, NOWHERE);
    }

    /** Once all logs are loaded: the witnesses of those that have vanished. */
    synchronized List<LogEndRecorder> claimRest() {
        List<LogEndRecorder> rest = List.copyOf(unclaimed.values());
        unclaimed.clear();
        return rest;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private synchronized long allocate() throws IOException {
        if (free.isEmpty()) {
            file.append(ByteBuffer.allocate(SLOT_BYTES));
            free.add(sizeBytes);
            sizeBytes += SLOT_BYTES;
        }
        return free.remove();
    }

    private synchronized void release(long position) throws IOException {
        file.overwrite(ByteBuffer.allocate(SLOT_BYTES), position);
        free.add(position);
    }

    private int crcOf(ByteBuffer slot) {
        CRC32C crc = new CRC32C();
        crc.update(bootId);
        crc.update(slot.array(), slot.arrayOffset(), CRC_AT);
        return (int) crc.getValue();
    }

    private final class Slot implements LogEndRecorder {
        private final Key key;
        private final ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
        private long position;
        private Optional<End> last = Optional.empty();

        Slot(Key key, long position) {
            this.key = key;
            this.position = position;
        }

        @Override
        public Optional<End> last() {
            return last;
        }

        @Override
        public void record(LogEnd end) throws IOException {
            if (end.offset() == 0) {
                forget();
                return;
            }
            if (position == NOWHERE) {
                position = allocate();
            }
            bytes.clear()
                    .putLong(key.topicId.high())
                    .putLong(key.topicId.low())
                    .putInt(key.partition)
                    .putLong(end.offset())
                    .putInt(end.lastEpoch());
            file.overwrite(bytes.putInt(crcOf(bytes)).rewind(), position);
            last = Optional.of(new End(end.offset(), end.lastEpoch()));
        }

        @Override
        public void forget() throws IOException {
            if (position != NOWHERE) {
                release(position);
                position = NOWHERE;
                last = Optional.empty();
            }
        }

        @Override
        public String toString() {
            return "partition " + key.partition + " of the topic with id " + key.topicId;
        }
    }
}
