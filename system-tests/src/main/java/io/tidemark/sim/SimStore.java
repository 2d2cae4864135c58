package io.tidemark.sim;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.format.Marker;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.testkit.MemoryStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The object store of one cluster. A call takes some milliseconds, and takes effect whether or not its process is still there. A flaky one
 * is slow, is lost, loses its response, fails and takes effect later, or takes effect twice.
 */
public final class SimStore {
    /** Of every call. */
    public static final Duration DEADLINE = Duration.ofMillis(300);

    private static final int QUICK_US = 3_000;
    private static final int SLOW_US = 140_000;
    private static final int LATE_US = 900_000;

    private final SimWorld world;
    private final SimBucket bucket;
    private final BucketWear wear;
    private final TierSettings settings;
    private final List<Failure> failures = new ArrayList<>();
    private int flakyPermille;
    private int pendingChanges;
    private long lateChanges;
    private long calls;
    private long markerReads;

    /** A lasting failure of the store. */
    public enum Outage {
        /** Calls fail at once. */
        DOWN,
        /** Calls fail at their deadline, and some take effect. */
        HUNG,
        /** Puts fail. */
        FULL,
        /** The credentials are refused. */
        DENIED,
        /** Calls succeed after up to their deadline. */
        SLOW;

        /** As plans write it. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Failure(Outage kind, OptionalInt broker) {}

    private enum Fate {
        SLOW,
        LOST,
        RESPONSE_LOST,
        LATE,
        REPEATED,
        QUICK
    }

    private enum Operation {
        PUT,
        DELETE,
        READ
    }

    /**
     * Invites the cluster that starts next to write its marker, as the test kit does.
     *
     * @param settings of the brokers that use it
     */
    public SimStore(SimWorld world, SimBucket bucket, TierSettings settings) {
        this.world = world;
        this.bucket = bucket;
        this.wear = new BucketWear(bucket);
        this.settings = settings;
        bucket.put(Marker.INVITATION, new byte[0]);
    }

    public SimBucket bucket() {
        return bucket;
    }

    public BucketWear wear() {
        return wear;
    }

    public TierSettings settings() {
        return settings;
    }

    /** So many of a thousand calls are flaky from now on. */
    public void flaky(int permille) {
        flakyPermille = permille;
    }

    /**
     * Calls that begin before the returned task is run fail in that way.
     *
     * @param broker empty for all
     */
    public Runnable fail(Outage kind, OptionalInt broker) {
        Failure failure = new Failure(kind, broker);
        failures.add(failure);
        return () -> {
            world.note(() -> "the store is no longer " + kind.text());
            failures.remove(failure);
        };
    }

    /** Whether a put or a delete is still to take effect. */
    public boolean hasPendingChanges() {
        return pendingChanges > 0;
    }

    /** How many puts and deletes were repeated, or took effect after they had failed. */
    public long lateChanges() {
        return lateChanges;
    }

    public long calls() {
        return calls;
    }

    /** Without the reads of a cluster's marker, which come with each put and listing. */
    public long callsForObjects() {
        return calls - markerReads;
    }

    /** The store as one process calls it. */
    public ObjectStore of(ProcessThreads process) {
        return wear.watching(new Client(process));
    }

    private final class Client implements ObjectStore {
        private final ProcessThreads process;
        private final SeededRandomness random;

        Client(ProcessThreads process) {
            this.process = process;
            this.random = process.randomness().fork("store");
        }

        @Override
        public CompletableFuture<Void> put(String key, Content content) {
            // As on a thread of the store, the log may change before the content is read.
            CompletableFuture<Void> result = new CompletableFuture<>();
            if (random.oneIn(4)) {
                var _ = process.schedule(upTo(QUICK_US), () -> put(key, content, result));
            } else {
                put(key, content, result);
            }
            return result;
        }

        private void put(String key, Content content, CompletableFuture<Void> result) {
            byte[] bytes;
            try {
                bytes = MemoryStore.bytesOf(content);
            } catch (StoreException gone) {
                after(Duration.ZERO, () -> respond(result, CompletableFuture.failedFuture(gone)));
                return;
            }
            call(Operation.PUT, result, () -> change("puts ", key, () -> bucket.put(key, bytes)));
        }

        @Override
        public CompletableFuture<Void> delete(String key) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            call(Operation.DELETE, result, () -> change("deletes ", key, () -> bucket.delete(key)));
            return result;
        }

        private CompletableFuture<Void> change(String verb, String key, Runnable change) {
            world.note(() -> "store: broker " + process.id() + " " + verb + key);
            world.mark(key.hashCode());
            change.run();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
            markerReads += key.startsWith(Marker.PREFIX) ? 1 : 0;
            return read(() -> bucket.memory().get(key, maxBytes));
        }

        @Override
        public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
            return read(() -> bucket.memory().get(key, position, into));
        }

        /** A key that is there at only one of the call's beginning and its arrival may be listed or not. */
        @Override
        public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
            List<String> before = bucket.keys(prefix);
            return read(() -> {
                List<String> now = bucket.keys(prefix);
                Stream<String> listed = now.equals(before)
                        ? now.stream()
                        : Stream.concat(before.stream(), now.stream())
                                .distinct()
                                .sorted()
                                .filter(key -> (before.contains(key) && now.contains(key)) || random.oneIn(2));
                return CompletableFuture.completedFuture(listed.filter(key -> key.compareTo(after) > 0)
                        .limit(limit)
                        .toList());
            });
        }

        private <T> CompletableFuture<T> read(Supplier<CompletableFuture<T>> effect) {
            CompletableFuture<T> result = new CompletableFuture<>();
            call(Operation.READ, result, effect);
            return result;
        }

        private <T> void call(Operation operation, CompletableFuture<T> result, Supplier<CompletableFuture<T>> effect) {
            calls++;
            if (meets(Outage.DOWN)) {
                fail(result, upTo(QUICK_US), StoreException.Kind.DOWN);
            } else if (meets(Outage.DENIED)) {
                fail(result, upTo(QUICK_US), StoreException.Kind.DENIED);
            } else if (operation == Operation.PUT && meets(Outage.FULL)) {
                fail(result, upTo(QUICK_US), StoreException.Kind.FULL);
            } else {
                call(fate(), operation, result, effect);
            }
        }

        private <T> void call(
                Fate fate, Operation operation, CompletableFuture<T> result, Supplier<CompletableFuture<T>> effect) {
            switch (fate) {
                case QUICK -> succeed(QUICK_US, operation, result, effect);
                case SLOW -> succeed(SLOW_US, operation, result, effect);
                case LOST -> fail(result, DEADLINE, StoreException.Kind.SLOW);
                case RESPONSE_LOST -> {
                    Duration takes = upTo(QUICK_US);
                    unanswered(takes, operation, effect);
                    fail(result, takes.multipliedBy(2), StoreException.Kind.DOWN);
                }
                case LATE -> {
                    unanswered(upTo(LATE_US), operation, effect);
                    fail(result, meets(Outage.HUNG) ? DEADLINE : upTo(SLOW_US), StoreException.Kind.SLOW);
                }
                case REPEATED -> {
                    unanswered(upTo(LATE_US), operation, effect);
                    succeed(QUICK_US, operation, result, effect);
                }
            }
        }

        private Fate fate() {
            if (meets(Outage.HUNG)) {
                return random.oneIn(3) ? Fate.LATE : Fate.LOST;
            }
            if (random.nextInt(1_000) < flakyPermille) {
                return random.pick(List.of(Fate.SLOW, Fate.LOST, Fate.RESPONSE_LOST, Fate.LATE, Fate.REPEATED));
            }
            return meets(Outage.SLOW) ? Fate.SLOW : Fate.QUICK;
        }

        private boolean meets(Outage kind) {
            return failures.stream()
                    .anyMatch(failure -> failure.kind == kind && failure.broker.orElse(process.id()) == process.id());
        }

        /** Most quick responses take no time, since each event costs. */
        private <T> void succeed(
                int eachWayUs,
                Operation operation,
                CompletableFuture<T> result,
                Supplier<CompletableFuture<T>> effect) {
            arrive(upTo(eachWayUs), operation, () -> {
                CompletableFuture<T> outcome = effect.get();
                if (eachWayUs == QUICK_US && !random.oneIn(4)) {
                    respond(result, outcome);
                } else {
                    after(upTo(eachWayUs), () -> respond(result, outcome));
                }
            });
        }

        private <T> void unanswered(Duration delay, Operation operation, Supplier<CompletableFuture<T>> effect) {
            if (operation != Operation.READ) {
                lateChanges++;
                arrive(delay, operation, () -> effect.get().join());
            }
        }

        private void arrive(Duration delay, Operation operation, Runnable effect) {
            int changes = operation == Operation.READ ? 0 : 1;
            pendingChanges += changes;
            after(delay, () -> {
                pendingChanges -= changes;
                effect.run();
            });
        }

        private <T> void fail(CompletableFuture<T> result, Duration delay, StoreException.Kind kind) {
            after(delay, () -> {
                world.note(() -> "store: a call of broker " + process.id() + " fails: " + kind);
                respond(
                        result,
                        CompletableFuture.failedFuture(new StoreException(kind, "the simulated store: " + kind)));
            });
        }

        /** @param outcome is complete */
        private <T> void respond(CompletableFuture<T> result, CompletableFuture<T> outcome) {
            process.enter(() -> outcome.handle((value, failure) -> failure == null
                            ? result.complete(value)
                            : result.completeExceptionally(
                                    StoreException.in(failure).orElseThrow()))
                    .join());
        }

        private Duration upTo(int longestUs) {
            return Duration.ofNanos(1_000L * (1 + random.nextInt(longestUs)));
        }

        private void after(Duration delay, Runnable task) {
            var _ = world.scheduler().schedule(delay, task);
        }
    }
}
