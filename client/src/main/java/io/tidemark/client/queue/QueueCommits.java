package io.tidemark.client.queue;

import io.tidemark.client.TidemarkException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Which acknowledgements are open or have failed, and the commits that wait for them. Confined to the consumer's loop. */
final class QueueCommits {
    private final NavigableSet<Long> open = new TreeSet<>();
    private final Deque<Commit> commits = new ArrayDeque<>();
    private long last;

    /** The first failure that no commit has reported. */
    private @Nullable TidemarkException failure;

    private long lastFailed;

    private record Commit(long upTo, CompletableFuture<Void> done) {}

    /** Returns the number of a new acknowledgement. */
    long begin() {
        open.add(++last);
        return last;
    }

    void end(long number, @Nullable TidemarkException failed) {
        open.remove(number);
        if (failed != null) {
            failure = failure == null ? failed : failure;
            lastFailed = Math.max(lastFailed, number);
        }
        completeCommits();
    }

    void commit(CompletableFuture<Void> done) {
        commits.add(new Commit(last, done));
        completeCommits();
    }

    private void completeCommits() {
        long reportedUpTo = 0;
        while (!commits.isEmpty() && open.floor(commits.element().upTo()) == null) {
            Commit commit = commits.remove();
            if (failure == null) {
                commit.done().complete(null);
            } else if (commit.done().completeExceptionally(failure)) {
                reportedUpTo = commit.upTo();
            }
        }
        if (reportedUpTo >= lastFailed) {
            failure = null;
        }
    }
}
