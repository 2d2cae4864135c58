package io.tidemark.server.api;

import io.tidemark.runtime.Clock;
import io.tidemark.server.audit.RepeatedLines;
import io.tidemark.text.internal.Escapes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Logs mistakes that a client repeats without showing their cause to its user: one line a minute for each kind, and one for each new mistake. Thread-safe. */
public final class ClientWarnings {
    public static final Duration PAUSE = Duration.ofMinutes(1);

    private static final int MAX_TEXT_LENGTH = 500;

    private final Consumer<String> log;
    private final Clock clock;
    private final Map<String, RepeatedLines> byKind = new ConcurrentHashMap<>();

    public ClientWarnings(Consumer<String> log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /**
     * @param kind one of a fixed set
     * @param host the client's
     * @param problem the part of the text that stays the same when the client connects again
     * @param text may hold a client's text
     */
    public void warn(String kind, String host, String problem, String text) {
        if (byKind.computeIfAbsent(kind, _ -> new RepeatedLines(PAUSE, clock)).isDue(host, problem)) {
            log.accept(Escapes.masked(text, MAX_TEXT_LENGTH));
        }
    }
}
