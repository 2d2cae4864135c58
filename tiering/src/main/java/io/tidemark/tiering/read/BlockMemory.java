package io.tidemark.tiering.read;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Direct memory for blocks: a buddy allocator over slabs of one full block each, which are allocated when first needed and never freed.
 * A block that is larger than a slab, or finds the slabs too fragmented, goes to the heap. Thread-safe.
 */
final class BlockMemory {
    private static final long ON_HEAP = -1;

    private final int slabBytes;
    private final long maxSlabs;

    // Guarded by this.
    private final List<ByteBuffer> slabs = new ArrayList<>();
    private final TreeMap<Integer, TreeSet<Long>> freeBySize = new TreeMap<>();

    /** Memory of exactly the size that was asked for. */
    record Piece(ByteBuffer bytes, long address) {}

    BlockMemory(int blockBytes, long maxBytes) {
        this.slabBytes = powerOfTwo(blockBytes);
        this.maxSlabs = maxBytes / slabBytes;
    }

    /** What a piece of this size takes up. */
    int footprint(int sizeBytes) {
        return sizeBytes > slabBytes ? sizeBytes : powerOfTwo(sizeBytes);
    }

    Piece take(int sizeBytes) {
        synchronized (this) {
            long address = sizeBytes > slabBytes ? ON_HEAP : split(powerOfTwo(sizeBytes));
            if (address != ON_HEAP) {
                ByteBuffer slab = slabs.get((int) (address / slabBytes));
                return new Piece(slab.slice((int) (address % slabBytes), sizeBytes), address);
            }
        }
        return new Piece(ByteBuffer.allocate(sizeBytes), ON_HEAP);
    }

    synchronized void giveBack(Piece piece) {
        if (piece.address() == ON_HEAP) {
            return;
        }
        long address = piece.address();
        int size = powerOfTwo(piece.bytes().capacity());
        while (size < slabBytes && free(size).remove(address ^ size)) {
            address &= ~(long) size;
            size *= 2;
        }
        free(size).add(address);
    }

    private long split(int size) {
        for (Map.Entry<Integer, TreeSet<Long>> sized : freeBySize.tailMap(size).entrySet()) {
            Long address = sized.getValue().pollFirst();
            if (address != null) {
                return keepFront(address, sized.getKey(), size);
            }
        }
        if (slabs.size() >= maxSlabs) {
            return ON_HEAP;
        }
        slabs.add(ByteBuffer.allocateDirect(slabBytes));
        return keepFront((slabs.size() - 1L) * slabBytes, slabBytes, size);
    }

    private long keepFront(long address, int foundSize, int size) {
        for (int half = foundSize / 2; half >= size; half /= 2) {
            free(half).add(address + half);
        }
        return address;
    }

    private TreeSet<Long> free(int size) {
        return freeBySize.computeIfAbsent(size, _ -> new TreeSet<>());
    }

    private static int powerOfTwo(int atLeast) {
        return atLeast <= 1 ? 1 : Integer.highestOneBit(atLeast - 1) * 2;
    }
}
