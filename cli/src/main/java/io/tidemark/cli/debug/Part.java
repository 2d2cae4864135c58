package io.tidemark.cli.debug;

import java.util.function.Consumer;

/** One entry of a bundle. Its source writes whole lines that it has passed through {@link Redaction}. */
record Part(String name, Source source) {
    /** Runs on a thread of its own, which is interrupted when the time is up. */
    interface Source {
        void write(Consumer<String> lines) throws Exception;
    }
}
