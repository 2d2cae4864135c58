package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.io.Files;
import io.tidemark.replication.space.DiskLevel;
import io.tidemark.replication.space.DiskLevels;
import java.io.IOException;
import java.nio.file.Path;

/** The file system of a log directory: its size, and which floor of free space it has reached. */
public final class DiskMeters {
    private DiskMeters() {}

    /** The disk is asked at every scrape, on its thread. */
    public static void register(MeterRegistry registry, Files files, DiskLevels levels, Path directory) {
        Gauge.builder("tidemark.log.dir.capacity.bytes", () -> capacityBytes(files, directory))
                .description("size of a log directory's file system; -1 if unknown")
                .tag("dir", directory.toString())
                .register(registry);
        for (DiskLevel level : DiskLevel.values()) {
            Gauge.builder("tidemark.log.dir.state", () -> levels.of(directory) == level ? 1 : 0)
                    .description("1 for the level of free space that a log directory is at")
                    .tags("dir", directory.toString(), "state", level.name())
                    .register(registry);
        }
    }

    private static long capacityBytes(Files files, Path directory) {
        try {
            return files.totalSpaceBytes(directory);
        } catch (IOException e) {
            return -1;
        }
    }
}
