package io.tidemark.core.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** A file could not be opened because the process or the machine has no descriptor left. The disk is sound. */
public final class OutOfDescriptorsException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_CAUSES = 10;

    public OutOfDescriptorsException(Path file, IOException cause) {
        super("out of file descriptors while opening " + file + "; raise LimitNOFILE (ulimit -n)", cause);
    }

    /** Whether {@code failure} is one, or was caused by one. */
    public static boolean isCauseOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(OutOfDescriptorsException.class::isInstance);
    }
}
