package io.tidemark.cli.console.change;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a form asks for.
 *
 * @param title such as "Create topic orders"
 * @param command one that has {@code --dry-run}, and that ends without waiting for long work
 * @param back the page of the form
 * @param then the page that shows the effect
 * @param topics those that must still be the same topics when the change is applied, beside those that the dry run reports
 * @param turn held until the command or its dry run has ended or has dropped its batch; null if it needs little memory
 */
public record Change(
        Section section,
        String title,
        Invocation command,
        Link back,
        Link then,
        List<String> topics,
        @Nullable Semaphore turn) {
    public Change(Section section, String title, Invocation command, Link back, Link then) {
        this(section, title, command, back, then, List.of(), null);
    }

    public Change withTopics(String... names) {
        return new Change(section, title, command, back, then, List.of(names), turn);
    }

    public Change withTurn(Semaphore shared) {
        return new Change(section, title, command, back, then, topics, shared);
    }

    /** @param work gets an action that ends the turn early */
    <T> T inTurn(Function<Runnable, T> work) {
        Semaphore held = turn;
        if (held == null) {
            return work.apply(() -> {});
        }
        AtomicBoolean isEnded = new AtomicBoolean();
        Runnable end = () -> {
            if (!isEnded.getAndSet(true)) {
                held.release();
            }
        };
        held.acquireUninterruptibly();
        try {
            return work.apply(end);
        } finally {
            end.run();
        }
    }
}
