package io.tidemark.server.audit;

import java.util.Map;
import java.util.function.Supplier;

/** Takes the events of all listeners. Thread-safe; never waits for a disk. */
public interface AuditSink {
    /** Of a broker without an audit log. */
    AuditSink NONE = (event, details) -> {};

    /** @param details of a change: texts, numbers, booleans, and maps and lists of those */
    void record(AuditEvent event, Map<String, ?> details);

    /** Records a change that some clients make all the time; its repeats may be summed up. */
    default void recordRoutine(AuditEvent event, Supplier<Map<String, ?>> details) {
        record(event, details.get());
    }
}
