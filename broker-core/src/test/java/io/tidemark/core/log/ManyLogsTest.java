package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.checkpoint.MetaProperties;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.ForwardingFiles;
import io.tidemark.core.io.OutOfDescriptorsException;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** More logs than the process has descriptors or heap for. */
final class ManyLogsTest {
    private static final int DESCRIPTORS = 12;
    private static final int ACTIVE_FILES = 4;
    private static final LogConfig CONFIG = LogConfig.DEFAULTS.withSegmentBytes(1_024);

    private final SimDisk disk = new SimDisk();
    private final CountedFiles files = new CountedFiles(disk);

    /** Fails like a process that has run out of descriptors. */
    private static final class CountedFiles extends ForwardingFiles {
        private final List<FileHandle> open = new ArrayList<>();
        private int limit = DESCRIPTORS;
        private int opened;

        CountedFiles(Files delegate) {
            super(delegate);
        }

        @Override
        public FileHandle openForRead(Path file) throws IOException {
            requireDescriptor(file);
            return counted(super.openForRead(file));
        }

        @Override
        public FileHandle openForAppend(Path file) throws IOException {
            requireDescriptor(file);
            return counted(super.openForAppend(file));
        }

        private void requireDescriptor(Path file) throws IOException {
            open.removeIf(CountedFiles::isClosed);
            if (open.size() >= limit) {
                throw new OutOfDescriptorsException(file, new IOException("Too many open files"));
            }
        }

        private FileHandle counted(FileHandle handle) {
            opened++;
            open.add(handle);
            return handle;
        }

        private static boolean isClosed(FileHandle handle) {
            try {
                return handle.size() < 0;
            } catch (IOException closed) {
                return true;
            }
        }
    }

    private static LogDirectories load(Files io, int maxLogs) {
        LogDirectories.Settings settings = new LogDirectories.Settings(
                List.of(LogRig.DIRECTORY),
                CONFIG,
                LogRig.RECORDING_PERIOD,
                2,
                2,
                SafetyRules.ALL,
                ACTIVE_FILES,
                maxLogs,
                LogLimits.DEFAULT_HEAP_BYTES);
        return LogDirectories.load(
                io, new ManualScheduler(new ManualClock()), settings, Runnable::run, LoadProgress.SILENT);
    }

    private static List<TopicPartition> names(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition("t", number))
                .toList();
    }

    @Test
    void shouldWriteRollTruncateAndReloadMoreLogsThanThereAreDescriptors() {
        LogDirectories logs = load(files, 100);
        logs.createAll(names(3 * DESCRIPTORS), LogRig.TOPIC_ID, CONFIG);
        for (Log log : logs.logs()) {
            log.becomeLeader(0);
            IntStream.range(0, 6).forEach(each -> LogRig.append(log, 0, Batches.ofSize(400)));
            log.becomeFollower(1);
            log.truncateTo(3);
            LogRig.copy(log, 1, Batches.at(3, 1, Batches.of("last")));
        }
        List<String> written = LogRig.outline(logs.logs().get(0));

        logs.closeCleanly();
        disk.powerLoss(new SeededRandomness(1));

        assertThat(written).hasSize(4);
        assertThat(load(files, 100).logs())
                .hasSize(3 * DESCRIPTORS)
                .allSatisfy(log -> assertThat(LogRig.outline(log)).isEqualTo(written));
    }

    @Test
    void shouldKeepAFileOpenAgainOnceOtherLogsAreDeleted() {
        LogDirectories logs = load(files, 100);
        logs.createAll(names(ACTIVE_FILES + 1), LogRig.TOPIC_ID, CONFIG);
        Log last = logs.logs().get(ACTIVE_FILES);
        last.becomeLeader(0);
        assertThat(opensOfAnAppend(last)).isEqualTo(1);
        assertThat(opensOfAnAppend(last)).isEqualTo(1);

        logs.deleteAll(logs.logs().subList(0, 1));

        assertThat(opensOfAnAppend(last)).isEqualTo(1);
        assertThat(opensOfAnAppend(last)).isZero();
        assertThat(LogRig.outline(last)).hasSize(4);
    }

    private int opensOfAnAppend(Log log) {
        int before = files.opened;
        LogRig.append(log, 0, Batches.of("x"));
        return files.opened - before;
    }

    @Test
    void shouldNotWriteToANewFileInPlaceOfOneThatVanished() throws IOException {
        LogDirectories logs = load(files, 100);
        logs.createAll(names(ACTIVE_FILES + 1), LogRig.TOPIC_ID, CONFIG);
        Log last = logs.logs().get(ACTIVE_FILES);
        last.becomeLeader(0);
        LogRig.append(last, 0, Batches.of("x"));

        disk.delete(LogRig.DIRECTORY.resolve(last.partition() + "/00000000000000000000.log"));

        assertThatThrownBy(() -> LogRig.append(last, 0, Batches.of("y"))).isInstanceOf(KafkaStorageException.class);
    }

    @Test
    void shouldLoadAllLogsButCreateNoneBeyondTheLimit() {
        LogDirectories before = load(files, 3);
        before.createAll(names(3), LogRig.TOPIC_ID, CONFIG);
        assertThatThrownBy(() -> before.open(LogRig.PARTITION, LogRig.TOPIC_ID, CONFIG))
                .isInstanceOf(TooManyLogsException.class);
        before.closeCleanly();

        LogDirectories logs = load(files, 2);

        assertThat(logs.logs()).hasSize(3);
        assertThatThrownBy(() -> logs.open(LogRig.PARTITION, LogRig.TOPIC_ID, CONFIG))
                .hasMessageContaining("limit of 2 logs");
        logs.deleteAll(logs.logs().subList(0, 2));
        assertThat(logs.open(LogRig.PARTITION, LogRig.TOPIC_ID, CONFIG).partition())
                .isEqualTo(LogRig.PARTITION);
    }

    @Test
    void shouldKeepTheProofOfItsLogsWhenAStartRunsOutOfDescriptors() {
        LogDirectories before = load(files, 100);
        before.createAll(names(ACTIVE_FILES), LogRig.TOPIC_ID, CONFIG);
        before.closeCleanly();
        BrokerEpochFile proof = new BrokerEpochFile(disk, LogRig.DIRECTORY);
        proof.write(new BrokerEpochStamp(
                7, MetaProperties.newDirectoryId(new SeededRandomness(1)), Optional.empty(), FlushMode.SYNC));

        files.limit = 2;

        assertThatThrownBy(() -> load(files, 100)).matches(OutOfDescriptorsException::isCauseOf);
        assertThat(proof.read().value()).isPresent();
    }

    @Test
    void shouldCreateTenTimesTheTopicsWithTenTimesTheMemory() {
        long usual = bytesToCreate(200);
        long tenfold = bytesToCreate(2_000);

        System.out.println("bytes allocated for 200 and 2,000 topics: " + usual + ", " + tenfold);
        assertThat(tenfold).isLessThan(11 * usual);
    }

    private static long bytesToCreate(int topics) {
        LogDirectories logs = load(new SimDisk(), topics);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        IntStream.range(0, topics)
                .forEach(number -> logs.open(new TopicPartition("t" + number, 0), LogRig.TOPIC_ID, CONFIG));
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
