package io.tidemark.systemtests.autopilot;

import io.tidemark.core.io.DiskFiles;
import io.tidemark.core.io.ForwardingFiles;
import io.tidemark.server.boot.Main;
import io.tidemark.server.boot.Platform;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** The broker's own main on a disk of 200 MB, which holds its segments and the file {@code ballast} of its working directory. */
public final class SmallDiskBroker {
    static final long DISK_BYTES = 200_000_000;
    static final String BALLAST = "ballast";

    private SmallDiskBroker() {}

    public static void main(String[] arguments) {
        Main.runOn(Platform.over(new SmallDisk()), List.of(arguments));
    }

    private static final class SmallDisk extends ForwardingFiles {
        SmallDisk() {
            super(new DiskFiles());
        }

        @Override
        public long totalSpaceBytes(Path path) {
            return DISK_BYTES;
        }

        @Override
        public long freeSpaceBytes(Path path) {
            return DISK_BYTES - new File(BALLAST).length() - segmentBytes(path.toFile());
        }

        /** Unlike a walk, {@link File} tolerates files that vanish. */
        private static long segmentBytes(File file) {
            File[] inside = file.listFiles();
            if (inside == null) {
                return file.getName().contains(".log") ? file.length() : 0;
            }
            return Arrays.stream(inside).mapToLong(SmallDisk::segmentBytes).sum();
        }
    }
}
