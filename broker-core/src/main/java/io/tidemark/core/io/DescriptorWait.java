package io.tidemark.core.io;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Repeats the opening of a file while there is no descriptor for it. Most shortages pass as connections and other files are
 * closed, whereas a failed write cannot be repeated: it ends the broker.
 */
final class DescriptorWait {
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** How EMFILE and ENFILE begin. The JDK gives no error number, and a translated text is not recognized. */
    private static final String SHORTAGE = "Too many open files";

    private final Consumer<Duration> pause;

    /** Takes a descriptor; has no effect if it fails for lack of one. */
    @FunctionalInterface
    interface Opening<T> {
        T run() throws IOException;
    }

    DescriptorWait(Consumer<Duration> pause) {
        this.pause = pause;
    }

    /**
     * What {@code opening} gives.
     *
     * @throws OutOfDescriptorsException if the shortage lasts for 30 seconds
     */
    <T> T open(Path file, Opening<T> opening) throws IOException {
        for (Duration waited = Duration.ZERO; ; waited = waited.plus(PAUSE)) {
            try {
                return opening.run();
            } catch (FileSystemException e) {
                if (!String.valueOf(e.getReason()).startsWith(SHORTAGE)) {
                    throw e;
                }
                if (waited.compareTo(PATIENCE) >= 0) {
                    throw new OutOfDescriptorsException(file, e);
                }
                if (waited.isZero()) {
                    // Looked up here, so that the offline tools start without loading the logging.
                    LoggerFactory.getLogger(DescriptorWait.class)
                            .warn("out of file descriptors while opening {}: waiting for one", file);
                }
                pause.accept(PAUSE);
            }
        }
    }
}
