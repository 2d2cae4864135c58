package io.tidemark.chaos.machine;

import java.net.URISyntaxException;
import java.nio.file.Path;

/** The harness's own code, for the class path of a process that it starts. */
public final class HarnessClasses {
    private HarnessClasses() {}

    /** A jar or a directory. */
    public static Path location() {
        try {
            return Path.of(HarnessClasses.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot locate the harness's classes", e);
        }
    }
}
