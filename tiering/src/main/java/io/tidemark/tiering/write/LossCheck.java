package io.tidemark.tiering.write;

import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells a lost object from one that a higher writer has swept. A leader that was deposed does not know it, so it calls an object lost only
 * after a listing that followed the miss has shown no such writer.
 */
final class LossCheck {
    private static final int MAX_REMEMBERED = 64;

    private final Executor loop;
    private final Function<Manifest, CompletableFuture<?>> check;
    private final Consumer<Throwable> onFailure;
    private final Runnable onLoss;
    private volatile List<DataName> lost = List.of();
    private boolean isChecking;

    LossCheck(
            Executor loop,
            Function<Manifest, CompletableFuture<?>> check,
            Consumer<Throwable> onFailure,
            Runnable onLoss) {
        this.loop = loop;
        this.check = check;
        this.onFailure = onFailure;
        this.onLoss = onLoss;
    }

    /** Thread-safe. If it returns false, a later call may know more. */
    boolean confirms(Manifest manifest, Extent missing) {
        if (lost.contains(missing.name())) {
            return true;
        }
        loop.execute(() -> begin(manifest, missing.name()));
        return false;
    }

    private void begin(Manifest manifest, DataName name) {
        if (isChecking) {
            return;
        }
        isChecking = true;
        var _ = check.apply(manifest).whenComplete((done, failure) -> {
            isChecking = false;
            if (failure == null) {
                lost = Stream.concat(Stream.of(name), lost.stream())
                        .limit(MAX_REMEMBERED)
                        .toList();
                onLoss.run();
            } else {
                onFailure.accept(failure);
            }
        });
    }
}
