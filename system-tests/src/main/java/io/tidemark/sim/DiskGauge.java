package io.tidemark.sim;

import io.tidemark.core.io.SimDisk;

/**
 * The size and the free space that a machine reports for its disk, which it shares with other files. Those give way before the broker's
 * floor is reached, so a disk that looks full stops no write.
 */
public final class DiskGauge {
    private static final int ALL_PERCENT = 100;
    private static final int LEAST_FREE_PERCENT = 6;

    private long sizeBytes;
    private long otherBytes;

    /** With 0 it reports what the disk itself says. */
    public void resize(long bytes) {
        sizeBytes = bytes;
    }

    /** Other files grow or shrink until the disk is that full. */
    public void fill(SimDisk disk, int percent) {
        otherBytes = Math.max(0, sizeBytes * percent / ALL_PERCENT - disk.usedBytes());
    }

    /** By the broker and the other files. */
    public long usedBytes(SimDisk disk) {
        return Math.min(disk.usedBytes() + otherBytes, sizeBytes * (ALL_PERCENT - LEAST_FREE_PERCENT) / ALL_PERCENT);
    }

    long totalBytes(long ofDisk) {
        return sizeBytes == 0 ? ofDisk : sizeBytes;
    }

    long freeBytes(SimDisk disk, long ofDisk) {
        return sizeBytes == 0 ? ofDisk : Math.min(ofDisk, sizeBytes - usedBytes(disk));
    }
}
