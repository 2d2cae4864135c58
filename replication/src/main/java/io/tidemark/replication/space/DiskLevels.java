package io.tidemark.replication.space;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The level of each log directory, as last measured. Thread-safe; a look-up takes no lock and never asks the disk. */
public final class DiskLevels {
    private final Map<Path, DiskLevel> belowFloor = new ConcurrentHashMap<>();

    /** OK for a directory that was never measured. */
    public DiskLevel of(Path directory) {
        return belowFloor.getOrDefault(directory, DiskLevel.OK);
    }

    /** Whether every directory is above its floors. */
    public boolean isWritable() {
        return belowFloor.isEmpty();
    }

    /** Holds for every produce and every fetched answer that is handled from now on. */
    public void set(Path directory, DiskLevel level) {
        if (level == DiskLevel.OK) {
            belowFloor.remove(directory);
        } else {
            belowFloor.put(directory, level);
        }
    }
}
