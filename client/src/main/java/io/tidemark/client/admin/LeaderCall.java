package io.tidemark.client.admin;

import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits for a leader's response, until that broker is both silent and replaced. Used once, on the client's loop. */
final class LeaderCall<T> {
    private final ClusterClient cluster;
    private final BrokerConnection leader;
    private final Supplier<CompletableFuture<Boolean>> isReplaced;
    private final Consumer<Reply<T>> callback;
    private Cancellable watch = () -> {};
    private boolean isOver;

    LeaderCall(
            ClusterClient cluster,
            BrokerConnection leader,
            Supplier<CompletableFuture<Boolean>> isReplaced,
            Consumer<Reply<T>> callback) {
        this.cluster = cluster;
        this.leader = leader;
        this.isReplaced = isReplaced;
        this.callback = callback;
    }

    /** Returns the callback for the leader's response, which may be called on any thread. */
    Consumer<Reply<T>> start() {
        watch();
        return reply -> cluster.loop().execute(() -> finish(reply));
    }

    private void watch() {
        if (!isOver) {
            watch = cluster.whileOverdue(leader, Duration.ZERO, this::check);
        }
    }

    private void check() {
        if (!cluster.isSilent(leader)) {
            return;
        }
        watch.cancel();
        var _ = isReplaced
                .get()
                .whenComplete((replaced, failure) -> cluster.loop().execute(() -> {
                    if (failure == null && replaced) {
                        finish(Reply.failed(
                                ErrorCode.REQUEST_TIMED_OUT, "the leader was replaced before it responded"));
                    } else {
                        watch();
                    }
                }));
    }

    private void finish(Reply<T> reply) {
        if (!isOver) {
            isOver = true;
            watch.cancel();
            callback.accept(reply);
        }
    }
}
