package io.tidemark.server.grpc.plain;

import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reports the publishes that a stop abandons as retriable, each with its outcome: not written, or unknown. Thread-safe. */
public final class StoppablePublishes implements PublishPort {
    private final PublishPort publishes;
    private final Runnable failPending;
    /** A stream ends with its first failure, so records in doubt are reported before those that were not written. */
    private final CompletableFuture<Void> doubtsReported = new CompletableFuture<>();

    private volatile boolean stopped;

    /** @param failPending makes {@code publishes} fail every record that it has not acknowledged, and waits for that */
    public StoppablePublishes(PublishPort publishes, Runnable failPending) {
        this.publishes = publishes;
        this.failPending = failPending;
    }

    @Override
    public Cancellable publish(Plain.Publication publication, Consumer<Plain.Outcome> answer) {
        return publishes.publish(publication, outcome -> {
            if (outcome instanceof Plain.Outcome.Refused refused && stopped) {
                abandon(refused.failure(), answer);
            } else {
                answer.accept(outcome);
            }
        });
    }

    /** Fails what is pending. Idempotent. */
    public void stop() {
        stopped = true;
        failPending.run();
        doubtsReported.complete(null);
    }

    /** BROKER_SHUTTING_DOWN promises that nothing was written, so a record in doubt gets the error of a leader that stops. */
    private void abandon(Plain.Failure failure, Consumer<Plain.Outcome> answer) {
        if (failure.outcome() == ErrorCode.Outcome.UNKNOWN) {
            answer.accept(refusal(failure, ErrorCode.NOT_LEADER_OR_FOLLOWER, "may have been written"));
        } else {
            var _ = doubtsReported.thenRun(
                    () -> answer.accept(refusal(failure, ErrorCode.BROKER_SHUTTING_DOWN, "was not written")));
        }
    }

    private static Plain.Outcome refusal(Plain.Failure failure, ErrorCode error, String fate) {
        return new Plain.Outcome.Refused(new Plain.Failure(
                failure.kind(), error, error.outcome(), "the broker is stopping; the record " + fate, failure.about()));
    }
}
