package io.tidemark.core.config;

/**
 * How much of a log directory's file system is kept free. Keys in parentheses.
 *
 * @param minFreeBytes the floor on a large file system ({@code log.dir.min.free.bytes})
 * @param minFreeRatio the floor on a small one, as a part of its size ({@code log.dir.min.free.ratio})
 * @param ballastBytes size of the ballast file; 0 for none ({@code log.dir.ballast.bytes})
 */
public record DiskSpaceConfig(long minFreeBytes, double minFreeRatio, long ballastBytes) {
    /** The free space below which produces are refused, on a file system of that size. */
    public long floorBytes(long totalBytes) {
        return Math.min(minFreeBytes, (long) (minFreeRatio * totalBytes));
    }
}
