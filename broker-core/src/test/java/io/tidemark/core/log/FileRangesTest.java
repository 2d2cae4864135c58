package io.tidemark.core.log;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.internal.BatchSummary;
import io.tidemark.core.buffer.internal.FileRange;
import io.tidemark.core.buffer.internal.FileRanges;
import io.tidemark.core.buffer.internal.TransferTimer;
import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.DiskFiles;
import io.tidemark.core.log.ReadRequest.Minimum;
import io.tidemark.core.log.segment.SegmentFiles;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that return a range of a real file, and what a real socket then delivers. */
@EnabledOnOs(OS.LINUX)
final class FileRangesTest {
    private static final int BATCH_BYTES = 50_000;
    private static final int SEGMENT_BATCHES = 100;
    private static final int OPEN_FILES = 4;
    private static final LogConfig CONFIG = LogConfig.DEFAULTS.withSegmentBytes(SEGMENT_BATCHES * BATCH_BYTES);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final ReadBufferPool pool = new ReadBufferPool(8 << 20);
    private final ReadLease lease = pool.lease();
    private final TransferTimer timer = new TransferTimer() {
        @Override
        public long nowNs() {
            return scheduler.clock().monotonicNs();
        }

        @Override
        public IntConsumer start() {
            return sizeBytes -> {};
        }
    };
    private Path root;
    private LogDirectories directories;
    private Log log;
    private SocketChannel broker;
    private SocketChannel client;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        root = directory;
        load();
        lease.acceptRanges();
        lease.ranges().allow(timer, false);
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            client = SocketChannel.open(server.getLocalAddress());
            broker = server.accept();
            broker.configureBlocking(false);
        }
    }

    private void load() {
        LogDirectories.Settings settings = new LogDirectories.Settings(
                List.of(root), CONFIG, LogRig.RECORDING_PERIOD, OPEN_FILES, 4, SafetyRules.ALL);
        directories = LogDirectories.load(new DiskFiles(), scheduler, settings, Runnable::run, LoadProgress.SILENT);
        log = directories.open(LogRig.PARTITION, LogRig.TOPIC_ID, CONFIG);
        log.becomeLeader(0);
    }

    @AfterEach
    void close() throws IOException {
        lease.release();
        client.close();
        broker.close();
        directories.closeAtOnce();
    }

    /** In one write, so that the page cache takes large folios where it can. */
    private void append(int count, int sizeBytes) {
        ByteBuffer batch = Batches.ofSize(sizeBytes);
        ByteBuffer all = ByteBuffer.allocate(count * sizeBytes);
        for (int i = 0; i < count; i++) {
            all.put(batch.duplicate());
        }
        LogRig.append(log, 0, all.flip());
    }

    private void sealOneSegment() {
        append(SEGMENT_BATCHES, BATCH_BYTES);
        append(1, BATCH_BYTES);
    }

    private ReadResult read(long offset, int maxBytes, long limit, ReadLease into) {
        return log.read(new ReadRequest(offset, maxBytes, limit, Minimum.ONE_BATCH, into));
    }

    private ByteBuffer read(long offset, int batches) {
        return ((ReadResult.Data) read(offset, batches * BATCH_BYTES, ReadRequest.TO_END, lease)).batches();
    }

    private FileRange range(long offset, int batches) {
        FileRange range = lease.ranges().of(read(offset, batches));
        assertThat(range).isNotNull();
        return range;
    }

    private ByteBuffer copy(long offset, int batches) {
        return LogRig.read(log, offset, batches * BATCH_BYTES).batches();
    }

    private Path file() {
        return root.resolve(LogRig.PARTITION.toString()).resolve(SegmentFiles.name(0, SegmentFiles.LOG_SUFFIX));
    }

    private Object inode() throws IOException {
        return Files.readAttributes(file(), BasicFileAttributes.class).fileKey();
    }

    private void flip(int position) throws IOException {
        try (FileChannel file = FileChannel.open(file(), READ, WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, position);
            file.write(one.put(0, (byte) (one.get(0) ^ 1)).flip(), position);
        }
    }

    private int send(FileRange range, int sentBytes) throws IOException {
        return range.transfer(sentBytes, (file, position, count) -> {
            try {
                return (int) file.transferTo(position, count, broker);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private ByteBuffer receive(int sizeBytes) throws IOException {
        return ByteBuffer.wrap(client.socket().getInputStream().readNBytes(sizeBytes));
    }

    private ByteBuffer deliver(FileRange range) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(range.sizeBytes());
        while (all.hasRemaining()) {
            all.put(receive(send(range, all.position())));
        }
        return all.flip();
    }

    /** A copy would have taken a block of the pool. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotReadLargeBatchesOfTheActiveSegment(boolean prefetches) throws IOException {
        append(20, BATCH_BYTES);
        lease.ranges().allow(timer, prefetches);

        assertThat(deliver(range(3, 10))).isEqualTo(copy(3, 10));
        assertThat(pool.leasedBytes()).isZero();
    }

    @Test
    void shouldCheckAllRangesOfSealedSegmentsInOneBlock() {
        sealOneSegment();
        range(0, 20);
        long oneBlockBytes = pool.leasedBytes();

        range(20, 20);
        range(40, 20);

        assertThat(pool.leasedBytes()).isPositive().isEqualTo(oneBlockBytes);
    }

    /** The pool has no block of that size, so a copy would go to the heap. */
    @Test
    void shouldCheckALargeRangeInOneBlock() throws IOException {
        sealOneSegment();

        FileRange range = range(3, 90);

        assertThat(deliver(range)).isEqualTo(copy(3, 90));
        assertThat(pool.misses()).isZero();
        assertThat(pool.leasedBytes()).isBetween(1L << 20, 2L << 20);
        scheduler.advance(FileRange.MAX_CHECK_AGE);
        assertThat(range.isCheckExpired()).isTrue();
    }

    @Test
    void shouldReadALargeRangeWithAGapOnlyOnce() throws IOException {
        log.reconfigure(CONFIG.with(CONFIG.compaction().withPolicy(CleanupPolicy.COMPACT)));
        log.becomeFollower(1);
        for (int i = 0; i <= SEGMENT_BATCHES; i++) {
            log.appendAsFollower(Batches.at(i < 50 ? i : i + 1, 1, Batches.ofSize(BATCH_BYTES)), 1);
        }

        assertThat(deliver(range(0, 90))).isEqualTo(copy(0, 90));
        assertThat(pool.leasedBytes()).as("the block of a walk").isZero();
    }

    /** Batch 20 lies across the end of the first block. */
    @Test
    void shouldEndALargeRangeBeforeAnyFlippedByte() throws IOException {
        sealOneSegment();
        for (int i = 0; i <= RecordBatch.HEADER_BYTES; i++) {
            int position = 20 * BATCH_BYTES + (i < RecordBatch.HEADER_BYTES ? i : BATCH_BYTES - 1);
            flip(position);

            assertThat(range(0, 30).sizeBytes()).as("position %d", position).isEqualTo(20 * BATCH_BYTES);

            lease.release();
            flip(position);
        }
    }

    /** In the base offset, the length, the leader epoch and a record. */
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 15, 1_000})
    void shouldRefuseALargeRangeThatBeginsWithDamage(int positionInBatch) throws IOException {
        sealOneSegment();
        range(20, 30);

        flip(20 * BATCH_BYTES + positionInBatch);

        assertThat(read(20, 2 << 20, ReadRequest.TO_END, lease)).isInstanceOf(ReadResult.Corrupt.class);
    }

    @Test
    void shouldEndALargeRangeWithinASealedFileThatWasTruncated() throws IOException {
        sealOneSegment();
        ByteBuffer intact = copy(0, 49);
        try (FileChannel file = FileChannel.open(file(), WRITE)) {
            file.truncate(50 * BATCH_BYTES - 1);
        }

        FileRange range = range(0, 90);

        assertThat(deliver(range)).isEqualTo(intact.slice(0, range.sizeBytes()));
        assertThat(read(49, 2 << 20, ReadRequest.TO_END, lease)).isInstanceOf(ReadResult.Corrupt.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {1 << 20, 3 << 20})
    void shouldReturnWhatACopyWouldHold(int mostBytes) throws IOException {
        long seed = Long.getLong("tidemark.seed", 43);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        while (log.sizeBytes() < 9_000_000) {
            append(1 + random.nextInt(20), 1_000 << random.nextInt(8));
            LogRig.append(log, 0, Batches.ofCount(1 + random.nextInt(5)));
        }
        int ranges = 0;
        for (int i = 0; i < 200; i++) {
            long offset = random.nextLong(log.end().offset());
            int maxBytes = random.nextInt(mostBytes);
            long limit = offset + random.nextInt(100);
            ReadResult.Data expected = (ReadResult.Data) read(offset, maxBytes, limit, ReadLease.NONE);

            ReadResult.Data found = (ReadResult.Data) read(offset, maxBytes, limit, lease);

            FileRange range = lease.ranges().of(found.batches());
            assertThat(found.position()).isEqualTo(expected.position());
            assertThat(range != null).isEqualTo(expected.batches().remaining() >= FileRanges.MIN_BYTES);
            assertThat(range == null ? found.batches() : deliver(range)).isEqualTo(expected.batches());
            if (range != null) {
                assertThat(range.batches()).isEqualTo(BatchSummary.of(expected.batches()));
                ranges++;
            }
            lease.release();
        }
        assertThat(ranges).isGreaterThan(50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCheckEveryReadOfWhatHasRestedOnTheDisk(boolean sealed) throws IOException {
        append(SEGMENT_BATCHES, BATCH_BYTES);
        if (sealed) {
            append(1, BATCH_BYTES);
        } else {
            directories.closeCleanly();
            load();
        }
        assertThat(range(0, 10).batches().nextOffset()).isEqualTo(10);

        flip(5 * BATCH_BYTES + 1_000);

        assertThat(range(0, 10).batches().nextOffset()).isEqualTo(5);
        assertThat(read(5, 1 << 20, ReadRequest.TO_END, lease)).isInstanceOf(ReadResult.Corrupt.class);
    }

    @Test
    void shouldTreatDamagedHeadersOfTheActiveSegmentAsACopyDoes() throws IOException {
        append(10, BATCH_BYTES);
        for (int position = 5 * BATCH_BYTES; position < 5 * BATCH_BYTES + RecordBatch.HEADER_BYTES; position++) {
            flip(position);
            ByteBuffer expected = copy(0, 10);

            assertThat(deliver(range(0, 10))).as("position %d", position).isEqualTo(expected);
            lease.release();
            flip(position);
        }
    }

    @Test
    void shouldEndBeforeABatchThatTheFileHasLost() throws IOException {
        append(10, BATCH_BYTES);
        try (FileChannel file = FileChannel.open(file(), WRITE)) {
            file.truncate(10 * BATCH_BYTES - 1);
        }

        ReadResult result = read(0, 1 << 20, ReadRequest.TO_END, lease);

        assertThat(lease.ranges().sizeOf(((ReadResult.Data) result).batches())).isEqualTo(9 * BATCH_BYTES);
    }

    /** In the base offset, the length, the leader epoch and a record. */
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 15, 1_000})
    void shouldCheckAgainWhatWasCheckedLongAgo(int positionInBatch) throws IOException {
        sealOneSegment();
        FileRange range = range(0, 10);
        assertThat(range.isCheckExpired()).isFalse();

        scheduler.advance(FileRange.MAX_CHECK_AGE);

        assertThat(range.isCheckExpired()).isTrue();
        assertThat(range.readAgain()).isEqualTo(copy(0, 10));
        flip(5 * BATCH_BYTES + positionInBatch);
        assertThatThrownBy(range::readAgain).hasMessageContaining("changed after they were read");
    }

    /** In place, the truncation would zero what the socket holds, and the append would overwrite it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepSentAndUnsentBytesWhenTheLogIsTruncated(boolean sealed) throws IOException {
        append(SEGMENT_BATCHES, BATCH_BYTES);
        if (sealed) {
            append(1, BATCH_BYTES);
        }
        ByteBuffer kept = copy(0, 30);
        ByteBuffer expected = copy(30, 10);
        FileRange range = range(30, 10);
        int sentBytes = send(range, 0);

        log.truncateTo(30);
        append(40, 20_000);

        assertThat(receive(sentBytes)).isEqualTo(expected.slice(0, sentBytes));
        assertThat(deliver(range)).isEqualTo(expected);
        assertThat(deliver(range(30, 10))).isEqualTo(copy(30, 10)).isNotEqualTo(expected);
        directories.closeCleanly();
        load();
        assertThat(copy(0, 30)).isEqualTo(kept);
        assertThat(log.end().offset()).isEqualTo(70);
        assertThat(file()).hasSize(30 * BATCH_BYTES + 40 * 20_000);
    }

    @Test
    void shouldTruncateInPlaceWhatWasNotSent() throws IOException {
        append(20, BATCH_BYTES);
        range(0, 10);
        Object before = inode();

        log.truncateTo(10);

        assertThat(inode()).isEqualTo(before);
        assertThat(file()).hasSize(10 * BATCH_BYTES);
    }

    private void deleteFirstSegment() {
        log.committedBound(log.end().offset());
        log.advanceStartOffset(SEGMENT_BATCHES);
        log.applyRetention(scheduler.clock().wallMs());
        scheduler.advance(CONFIG.retention().deleteDelay());
    }

    private Path deletedFile() {
        return Path.of(file() + SegmentFiles.DELETED_SUFFIX);
    }

    @Test
    void shouldKeepWhatASocketHoldsWhileTheSegmentIsDeletedInSteps() throws IOException {
        sealOneSegment();
        // The first step would end in this batch.
        long offset = (SEGMENT_BATCHES * BATCH_BYTES - PacedDeleter.stepBytes(0)) / BATCH_BYTES;
        ByteBuffer expected = copy(offset, 10);
        int sentBytes = send(range(offset, 10), 0);
        lease.release();

        deleteFirstSegment();

        assertThat(Files.size(deletedFile())).isLessThan(SEGMENT_BATCHES * BATCH_BYTES);
        assertThat(Files.size(deletedFile()) % (2 << 20)).isZero();
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(deletedFile()).doesNotExist();
        assertThat(receive(sentBytes)).isEqualTo(expected.slice(0, sentBytes));
    }

    @Test
    void shouldKeepWhatASocketHoldsWhileTheLogIsDeletedInSteps() throws IOException {
        sealOneSegment();
        long offset = (SEGMENT_BATCHES * BATCH_BYTES - PacedDeleter.stepBytes(0)) / BATCH_BYTES;
        ByteBuffer expected = copy(offset, 10);
        int sentBytes = send(range(offset, 10), 0);
        lease.release();
        Path renamed = root.resolve(PartitionDirectoryName.deleted(LogRig.PARTITION, LogRig.TOPIC_ID));

        directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);
        scheduler.advance(CONFIG.retention().deleteDelay());

        assertThat(Files.size(renamed.resolve(file().getFileName()))).isLessThan(SEGMENT_BATCHES * BATCH_BYTES);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(renamed).doesNotExist();
        assertThat(receive(sentBytes)).isEqualTo(expected.slice(0, sentBytes));
    }

    @Test
    void shouldSendARangeWhoseSegmentIsDeletedAndThenCloseTheFile() throws IOException {
        sealOneSegment();
        ByteBuffer expected = copy(90, 10);
        FileRange range = range(90, 10);
        List<FileChannel> used = new ArrayList<>();

        deleteFirstSegment();

        assertThat(file()).doesNotExist();
        assertThat(deletedFile()).hasSize(SEGMENT_BATCHES * BATCH_BYTES);
        assertThat(deliver(range)).isEqualTo(expected);
        range.transfer(0, (file, position, count) -> {
            used.add(file);
            return 0;
        });
        lease.release();
        assertThat(used.get(0).isOpen()).isFalse();
        scheduler.advance(Duration.ofSeconds(2));
        assertThat(deletedFile()).doesNotExist();
    }

    @Test
    void shouldCopyWhileAsManyRangesAreUnsentAsFilesMayBeOpen() {
        append(10, BATCH_BYTES);
        for (int i = 0; i < OPEN_FILES; i++) {
            range(0, 10);
        }

        assertThat(read(0, 10)).isEqualTo(copy(0, 10));
        lease.transfer().release();
        range(0, 10);
    }

    @Test
    void shouldSendNothingFromAClosedLog() {
        append(10, BATCH_BYTES);
        FileRange range = range(0, 10);

        directories.delete(LogRig.PARTITION, LogRig.TOPIC_ID);

        assertThatThrownBy(() -> send(range, 0)).hasMessageContaining("is closed");
    }

    @Test
    void shouldKeepTheFileOpenIfTheSendingThreadIsInterrupted() throws IOException {
        append(10, BATCH_BYTES);
        FileRange range = range(0, 10);

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> send(range, 0)).hasMessageContaining("interrupted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(deliver(range)).isEqualTo(copy(0, 10));
    }
}
