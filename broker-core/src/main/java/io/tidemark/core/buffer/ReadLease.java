package io.tidemark.core.buffer;

import io.tidemark.core.buffer.internal.FileRanges;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a {@link ReadBufferPool} that hold the batches of one response. Those batches are valid until {@link #release}, after
 * which the lease is empty and may be used again. It has one owner at a time, and is not thread-safe.
 */
public final class ReadLease {
    /** Has no memory: batches are read onto the heap, and stay valid. Any number of threads may share it. */
    public static final ReadLease NONE = new ReadLease(null);

    /** A cache line. The kernel copies fastest if source and target have the same place in theirs. */
    static final int ALIGNMENT = 64;

    private final @Nullable ReadBufferPool pool;
    private final List<ReadBufferPool.Block> blocks = new ArrayList<>(1);
    private ReadBudget budget = ReadBudget.UNLIMITED;
    private FileRanges ranges = FileRanges.REFUSED;

    // Indexes in the last block.
    private int reservedAt;
    private int freeAt;

    ReadLease(@Nullable ReadBufferPool pool) {
        this.pool = pool;
    }

    /**
     * Memory for a read at this position of a file; null if the pool has none. The next call uses it again, except for what {@link #keep}
     * was called for.
     */
    public @Nullable ByteBuffer reserve(int sizeBytes, int filePosition) {
        if (pool == null) {
            return null;
        }
        int at = freeAt + Math.floorMod(filePosition - freeAt, ALIGNMENT);
        if (blocks.isEmpty() || sizeBytes > lastBlock().capacity() - at) {
            at = filePosition % ALIGNMENT;
            ReadBufferPool.Block block = pool.take((int) Math.min(Integer.MAX_VALUE, (long) at + sizeBytes));
            if (block == null) {
                return null;
            }
            blocks.add(block);
            freeAt = 0;
        }
        reservedAt = at;
        return lastBlock().slice(at, sizeBytes);
    }

    /** Says that the response's transport can send from files, so reads may return {@link #ranges} in place of bytes. Not for {@link #NONE}. */
    public void acceptRanges() {
        if (pool != null && ranges == FileRanges.REFUSED) {
            ranges = new FileRanges();
        }
    }

    /** They move and are released with the memory. For the modules of a broker. */
    public FileRanges ranges() {
        return ranges;
    }

    /** Sets the budget that {@link #chargeOversized} asks. {@link #NONE} is shared, and so stays without one. */
    public void limitBy(ReadBudget budget) {
        if (pool != null) {
            this.budget = budget;
        }
    }

    /**
     * To be called before memory is taken for a batch that exceeds the read's limit. The charge lasts until {@link #release} or {@link
     * #takeCharge}.
     *
     * @throws ReadRefusedException if the budget has no room
     */
    public void chargeOversized(int sizeBytes) {
        budget.charge(sizeBytes);
    }

    /**
     * Passes the budget's charge for these batches to a transport, which releases it when the response is sent.
     *
     * @return the bytes that are charged already
     */
    public long takeCharge() {
        return budget.handOver();
    }

    /** Keeps the first bytes of what {@link #reserve} has just returned. */
    public void keep(int sizeBytes) {
        freeAt = reservedAt + sizeBytes;
    }

    /** Moves the memory to a new lease, which the caller must release. This one is then empty. */
    public ReadLease transfer() {
        if (blocks.isEmpty() && ranges.isEmpty()) {
            return NONE;
        }
        ReadLease next = new ReadLease(pool);
        next.takeFrom(this);
        return next;
    }

    /** An empty lease of the same pool, without a budget. */
    public ReadLease sibling() {
        ReadLease next = pool == null ? NONE : new ReadLease(pool);
        if (ranges != FileRanges.REFUSED) {
            next.acceptRanges();
        }
        return next;
    }

    /** Moves the memory of a {@link #sibling} to this lease. The other one is then empty. */
    public void takeFrom(ReadLease other) {
        if (!other.blocks.isEmpty()) {
            blocks.addAll(other.blocks);
            freeAt = other.freeAt;
            other.blocks.clear();
        }
        if (!other.ranges.isEmpty()) {
            acceptRanges();
            ranges.takeFrom(other.ranges);
        }
    }

    /** Returns the memory to the pool, and the charge to the budget. Idempotent. */
    public void release() {
        budget.release();
        ranges.release();
        while (pool != null && !blocks.isEmpty()) {
            pool.giveBack(blocks.removeLast());
        }
    }

    private ByteBuffer lastBlock() {
        return blocks.getLast().bytes();
    }
}
