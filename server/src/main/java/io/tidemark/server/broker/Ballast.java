package io.tidemark.server.broker;

import io.tidemark.core.config.DiskSpaceConfig;
import io.tidemark.core.io.FileHandle;
import io.tidemark.core.io.Files;
import io.tidemark.runtime.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file that only takes up space, so that an operator has something safe to delete from a full disk. */
final class Ballast {
    static final String FILE_NAME = "ballast";

    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    private static final int CHUNK_BYTES = 1 << 20;

    private final Files files;
    private final DiskSpaceConfig config;
    private final Randomness randomness;

    Ballast(Files files, DiskSpaceConfig config, Randomness randomness) {
        this.files = files;
        this.config = config;
        this.randomness = randomness;
    }

    /**
     * Brings the directory's ballast to its configured size. It grows only if twice the floor stays free: a start must not take back
     * the space that an operator has just made. Waits for the disk; a failure is logged, since a broker can do without.
     */
    void restore(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        try {
            long missingBytes = config.ballastBytes() - (files.exists(file) ? files.size(file) : 0);
            if (missingBytes > 0 && missingBytes > spareBytes(directory)) {
                LOG.warn("not enough free space for {}; the next start will try again", file);
            } else if (missingBytes != 0) {
                resize(file);
            }
        } catch (IOException e) {
            LOG.warn("cannot write {}", file, e);
        }
    }

    private long spareBytes(Path directory) throws IOException {
        return files.freeSpaceBytes(directory) - 2 * config.floorBytes(files.totalSpaceBytes(directory));
    }

    private void resize(Path file) throws IOException {
        // Zeros would take no space on a file system that compresses.
        ByteBuffer noise = ByteBuffer.allocate(CHUNK_BYTES);
        while (noise.hasRemaining()) {
            noise.putLong(randomness.nextLong());
        }
        try (FileHandle handle = files.openForAppend(file)) {
            handle.truncate(config.ballastBytes());
            for (long left = config.ballastBytes() - handle.size(); left > 0; left -= CHUNK_BYTES) {
                handle.append(noise.slice(0, (int) Math.min(left, CHUNK_BYTES)));
            }
            handle.force();
        }
    }
}
