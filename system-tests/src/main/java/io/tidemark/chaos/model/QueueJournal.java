package io.tidemark.chaos.model;

import io.tidemark.chaos.model.GroupPlan.MemberKind;
import io.tidemark.runtime.Clock;
import java.nio.file.Path;
import java.util.List;

/** Appends one writer's events of the queue to a file, as {@link GroupJournal} does. Not thread-safe. */
public record QueueJournal(Path file, String member, MemberKind client, Clock clock, long startNanos) {
    /** Records an event. */
    public void add(QueueEvent.QueueEventType type, List<QueueEvent.Job> records) {
        RunFolder.append(file, new QueueEvent(clock.monotonicNs() - startNanos, member, client, type, records));
    }
}
