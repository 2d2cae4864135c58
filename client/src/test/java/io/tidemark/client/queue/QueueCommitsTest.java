package io.tidemark.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class QueueCommitsTest {
    private final QueueCommits commits = new QueueCommits();
    private final TidemarkException lost = new TidemarkException(ErrorCode.INVALID_RECORD_STATE, "lost");

    private CompletableFuture<Void> commit() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        commits.commit(done);
        return done;
    }

    @Test
    void shouldWaitForEarlierAcknowledgementsOnly() {
        long first = commits.begin();
        commits.end(commits.begin(), null);
        CompletableFuture<Void> commit = commit();
        commits.begin();
        assertThat(commit).isNotDone();
        commits.end(first, null);
        assertThat(commit).isCompleted();
    }

    @Test
    void shouldKeepAFailureUntilTheCommitThatCoversIt() {
        long first = commits.begin();
        CompletableFuture<Void> early = commit();
        commits.end(commits.begin(), lost);
        commits.end(first, null);
        assertThat(early).isDone();
        assertThat(commit()).isCompletedExceptionally();
        assertThat(commit()).isCompleted();
    }
}
