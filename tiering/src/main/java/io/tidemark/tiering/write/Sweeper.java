package io.tidemark.tiering.write;

import io.tidemark.model.SafetyRule;
import io.tidemark.tiering.TierEnvironment;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.write.Sweep.Scope;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** When one writer sweeps, and how much. It does so beside the commits, so that deleting a long history delays no upload. */
final class Sweeper {
    private final Writers writers;
    private final TierKeys keys;
    private final ObjectStore store;
    private final Consumer<Throwable> onFailure;
    private final Consumer<Sweep> onSwept;
    private final Retry retry;
    private Committer.@Nullable Commit confirmed;
    private @Nullable Scope due;

    /** That of the last sweep that has succeeded. What a late put leaves below it waits for a sweep of everything. */
    private @Nullable Garbage swept;

    private long openedNs;
    private long nextFullNs;

    Sweeper(
            Writers writers,
            TierKeys keys,
            BooleanSupplier isActive,
            Consumer<Throwable> onFailure,
            Consumer<Sweep> onSwept) {
        this.writers = writers;
        this.keys = keys;
        this.store = new LoopedStore(writers.environment.bucket().manifests(), writers.loop, isActive);
        this.onFailure = onFailure;
        this.onSwept = onSwept;
        this.retry = new Retry(writers.environment.settings().tick());
    }

    void onConfirmed(Committer.Commit commit, long nowNs) {
        Committer.Commit before = confirmed;
        confirmed = commit;
        if (before == null) {
            openedNs = nowNs;
            // Spreads the partitions, and gives a leadership that is shorter than the interval its chance.
            nextFullNs = nowNs + Math.floorMod(writers.environment.randomness().nextLong(), intervalNs());
            ask(Scope.ENDS);
        } else {
            ask(
                    firstEntry(before.manifest()).equals(firstEntry(commit.manifest()))
                                    && before.manifest().startOffset()
                                            == commit.manifest().startOffset()
                            ? Scope.META
                            : Scope.FRONT);
        }
    }

    void tick(long nowNs) {
        if (confirmed != null && nowNs - nextFullNs >= 0) {
            nextFullNs = nowNs + intervalNs();
            ask(Scope.ALL);
        }
        if (due != null && retry.isDue(nowNs)) {
            retry.onStarted();
            var _ = writers.sweeps.run(this, slot -> sweep()).whenComplete((done, failure) -> {
                retry.onEnded(failure == null, writers.environment.clock().monotonicNs());
                if (failure != null) {
                    onFailure.accept(failure);
                }
            });
        }
    }

    private CompletableFuture<Void> sweep() {
        Committer.Commit commit = Objects.requireNonNull(confirmed);
        Scope scope = Objects.requireNonNull(due);
        due = null;
        TierEnvironment environment = writers.environment;
        boolean areClaimsOld = environment.clock().monotonicNs() - openedNs
                >= environment.settings().claimLifetime().toNanos();
        Garbage garbage = new Garbage(commit.manifest(), commit.firstLiveNumber(), areClaimsOld, environment.rules());
        Optional<Manifest> from = Optional.ofNullable(swept)
                .filter(last -> scope != Scope.ALL && last.areClaimsOld() == areClaimsOld)
                .filter(last -> environment.rules().keeps(SafetyRule.SWEEP_SKIPS_DELETED_KEYS))
                .map(Garbage::confirmed);
        Sweep sweep = new Sweep(store, keys, garbage, from);
        return sweep.run(scope).whenComplete((done, failure) -> {
            onSwept.accept(sweep);
            if (failure != null) {
                ask(scope);
            } else {
                swept = garbage;
            }
        });
    }

    private void ask(Scope scope) {
        due = due == null || scope.compareTo(due) > 0 ? scope : due;
    }

    private long intervalNs() {
        return writers.environment.settings().sweepInterval().toNanos();
    }

    private static Optional<Extent> firstEntry(Manifest manifest) {
        return manifest.extents().stream().findFirst();
    }
}
