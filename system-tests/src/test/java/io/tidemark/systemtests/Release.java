package io.tidemark.systemtests;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;

/** The released version and the tools that compare with it, as {@code build-tools/release.sh} provides them. */
final class Release {
    private Release() {}

    static Path sources() {
        return provided("TIDEMARK_RELEASE");
    }

    static Path distribution() {
        return sources().resolve("dist");
    }

    static Path buf() {
        return provided("TIDEMARK_BUF");
    }

    private static Path provided(String variable) {
        String path = System.getenv(variable);
        assumeTrue(path != null, () -> "skipped: " + variable + " is not set; ./test sets it");
        return Path.of(path);
    }
}
