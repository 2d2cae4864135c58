package io.tidemark.core.log.segment;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** What sending from files needs of Linux's page cache. Thread-safe. */
final class PageCache {
    /** No folio, the page cache's unit, is larger than a huge page. Each begins at a multiple of its size. */
    static final long MAX_FOLIO_BYTES = hugePageBytes();

    private static final @Nullable FileChannel DISCARD = openDiscard();

    private PageCache() {}

    /** False on other systems. */
    static boolean isKnown() {
        return DISCARD != null;
    }

    /** Brings the bytes into the cache without copying them (KAFKA-7504). False if the file ends before they do. */
    static boolean load(FileChannel file, long position, int sizeBytes) throws IOException {
        long end = position + sizeBytes;
        for (long at = position; at < end; ) {
            long count = DISCARD == null ? 0 : file.transferTo(at, end - at, DISCARD);
            if (count == 0) {
                return false;
            }
            at += count;
        }
        return true;
    }

    private static @Nullable FileChannel openDiscard() {
        try {
            return "Linux".equals(System.getProperty("os.name"))
                    ? FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE)
                    : null;
        } catch (IOException e) {
            return null;
        }
    }

    private static long hugePageBytes() {
        if ("amd64".equals(System.getProperty("os.arch"))) {
            return 2 << 20;
        }
        try {
            return Long.parseLong(Files.readAllLines(Path.of("/sys/kernel/mm/transparent_hugepage/hpage_pmd_size"))
                    .getFirst());
        } catch (IOException | RuntimeException e) {
            // That of ARM with pages of 64 KiB, the largest.
            return 512 << 20;
        }
    }
}
