package io.tidemark.cli.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/** For records that are too many for the heap. */
public final class TemporaryFile {
    private TemporaryFile() {}

    /** Only this user can read it. It has no name once it is open, so even a killed process leaves nothing behind. */
    public static FileChannel open(String prefix) throws IOException {
        return FileChannel.open(
                Files.createTempFile(prefix, null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }
}
