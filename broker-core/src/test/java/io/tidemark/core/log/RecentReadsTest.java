package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.tidemark.core.buffer.ReadBudget;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.ReadRefusedException;
import io.tidemark.core.io.FileBytes;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.ReadRequest.Minimum;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads near a leader's end, and reads into a lease. */
final class RecentReadsTest {
    private static final int BATCH_BYTES = 1_000;

    private final SimDisk disk = new SimDisk();
    private final List<Integer> readSizes = new ArrayList<>();
    private final LogRig rig = new LogRig(LogRig.CONFIG, disk, watched(Files.class, disk));
    private final SegmentedLog log = rig.leader();
    private final ReadLease lease = new ReadBufferPool(4 << 20).lease();

    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (type == FileHandle.class && method.getName().equals("read")) {
                readSizes.add(((ByteBuffer) args[0]).remaining());
            }
            try {
                Object result = method.invoke(target, args);
                return result instanceof FileHandle handle ? watched(FileHandle.class, handle) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    private void append(int batches) {
        for (int i = 0; i < batches; i++) {
            LogRig.append(log, 0, Batches.ofSize(BATCH_BYTES));
        }
        readSizes.clear();
    }

    private ReadResult read(long offset, int maxBytes, long limit, Minimum minimum) {
        return log.read(new ReadRequest(offset, maxBytes, limit, minimum, lease));
    }

    private static List<String> outline(ReadResult result) {
        return Batches.outline(((ReadResult.Data) result).batches());
    }

    @Test
    void shouldReadOnceAndOnlyWhatItReturnsWhileOldBatchesAreForgotten() {
        int behind = RecentBatches.MAX_BOUNDARIES / 2;
        append(behind);
        for (long offset = 1; offset < 3 * RecentBatches.MAX_BOUNDARIES; offset++) {
            append(1);

            assertThat(log.positionOf(offset)).isEqualTo(offset * BATCH_BYTES);
            assertThat(outline(read(offset, BATCH_BYTES - 1, offset + 2, Minimum.NONE)))
                    .isEmpty();
            assertThat(outline(read(offset, 1 << 20, offset + 2, Minimum.ONE_BATCH)))
                    .containsExactly(offset + "-" + offset + "@0", (offset + 1) + "-" + (offset + 1) + "@0");
            assertThat(readSizes).containsExactly(2 * BATCH_BYTES);
            lease.release();
        }
        assertThat(outline(read(0, 1, ReadRequest.TO_END, Minimum.ONE_BATCH))).containsExactly("0-0@0");
    }

    @Test
    void shouldForgetPositionsThatATruncationHasReplaced() {
        append(4);
        log.truncateTo(1);
        LogRig.append(log, 0, Batches.ofCount(3));

        assertThat(log.positionOf(3)).isEqualTo(BATCH_BYTES);
        assertThat(outline(read(3, 1 << 20, ReadRequest.TO_END, Minimum.NONE))).containsExactly("1-3@0");
    }

    @Test
    void shouldKnowTheBatchesThatAFollowerCopiedSinceTheLastGap() {
        log.becomeFollower(1);
        for (long offset : new long[] {0, 5, 6}) {
            LogRig.copy(log, 1, Batches.at(offset, 1, Batches.ofSize(BATCH_BYTES)));
        }

        assertThat(log.recentPositionOf(6)).isEqualTo(2 * BATCH_BYTES);
        assertThat(log.recentPositionOf(5)).isEqualTo(BATCH_BYTES);
        assertThat(log.recentPositionOf(3)).isEqualTo(-1);
        assertThat(outline(read(3, 1 << 20, 6, Minimum.NONE))).containsExactly("5-5@1");
    }

    /** In the base offset and the magic byte. */
    @ParameterizedTest
    @ValueSource(ints = {7, 16})
    void shouldStopBeforeAHeaderThatChangedInTheFile(int at) throws IOException {
        append(3);
        FileBytes.flip(disk, rig.partitionDirectory().resolve("00000000000000000000.log"), BATCH_BYTES + at, 0x40);

        assertThat(outline(read(0, 1 << 20, ReadRequest.TO_END, Minimum.ONE_BATCH)))
                .containsExactly("0-0@0");
    }

    /** From a sealed segment, from the active one by its index, and from the recent batches. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_100, 1_600})
    void shouldAskTheBudgetBeforeItReadsABatchBeyondTheLimit(int offset) {
        append(1_700);
        lease.limitBy(new ReadBudget() {
            @Override
            public void charge(int sizeBytes) {
                throw new ReadRefusedException("no room for " + sizeBytes);
            }

            @Override
            public void release() {}
        });

        assertThatThrownBy(() -> read(offset, BATCH_BYTES - 1, ReadRequest.TO_END, Minimum.ONE_BATCH))
                .isInstanceOf(ReadRefusedException.class)
                .hasMessage("no room for " + BATCH_BYTES);

        assertThat(outline(read(offset, BATCH_BYTES - 1, ReadRequest.TO_END, Minimum.NONE)))
                .isEmpty();
        assertThat(outline(read(offset, BATCH_BYTES, ReadRequest.TO_END, Minimum.ONE_BATCH)))
                .containsExactly(offset + "-" + offset + "@0");
    }

    /** From a sealed segment, from the active one by its index, and from the recent batches. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_100, 1_600})
    void shouldPutNoBatchOnTheHeap(int offset) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        append(1_700);
        read(offset, 100 * BATCH_BYTES, ReadRequest.TO_END, Minimum.ONE_BATCH);
        lease.release();

        long before = threads.getCurrentThreadAllocatedBytes();
        ReadResult result = read(offset, 100 * BATCH_BYTES, ReadRequest.TO_END, Minimum.ONE_BATCH);
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(outline(result)).hasSize(100);
        assertThat(((ReadResult.Data) result).batches().isDirect()).isTrue();
        assertThat(allocatedBytes).isLessThan(25 * BATCH_BYTES);
    }
}
