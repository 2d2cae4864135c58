package io.tidemark.server.tier;

import io.tidemark.model.TierPurge;
import io.tidemark.model.TopicId;
import io.tidemark.runtime.EventLoop;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.store.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the controller's pending purges, partition by partition. The purges take turns, and one that fails pauses without holding up
 * the others. Progress is not stored: purging a partition again is harmless, so a new controller starts over, and an outage of the store
 * causes no write to ZooKeeper. Confined to the controller's loop.
 */
final class TierPurger {
    /** Partitions that are purged at a time. */
    static final int PARALLEL = 8;

    private static final Logger LOG = LoggerFactory.getLogger(TierPurger.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final EventLoop loop;
    private final Ports ports;
    private final SortedMap<TopicId, Job> jobs = new TreeMap<>();
    /** The jobs that can start a partition, each once. */
    private final Deque<Job> turns = new ArrayDeque<>();

    private SortedMap<TopicId, TierPurge> known = new TreeMap<>();
    private int running;

    /** The controller and the store. */
    interface Ports {
        /** Empty unless this broker is the controller. */
        SortedMap<TopicId, TierPurge> pending();

        /** Ends when that generation of the partition is purged, or fenced by a higher one. */
        CompletableFuture<Void> purge(TierKeys keys, int generation);

        /** Removes the purge's record; {@code removed} is called on the loop. */
        void finish(TierPurge purge, Consumer<Boolean> removed);
    }

    private static final class Job {
        final TierPurge purge;
        final Deque<Integer> failed = new ArrayDeque<>();
        int begun;
        int done;
        boolean paused;
        Duration nextPause = FIRST_PAUSE;

        Job(TierPurge purge) {
            this.purge = purge;
        }

        boolean canStart() {
            return !paused && (begun < purge.partitions() || !failed.isEmpty());
        }

        /** Those that failed come last, so that one bad partition keeps only its own objects. */
        int take() {
            return begun < purge.partitions() ? begun++ : failed.remove();
        }
    }

    TierPurger(EventLoop loop, Ports ports) {
        this.loop = loop;
        this.ports = ports;
    }

    /** Follows the controller's purges, and starts what there is room for. */
    void advance() {
        follow(ports.pending());
        while (running < PARALLEL && !turns.isEmpty()) {
            Job job = turns.remove();
            int partition = job.take();
            if (job.canStart()) {
                turns.add(job);
            }
            running++;
            var _ = ports.purge(new TierKeys(job.purge.topicId(), partition), job.purge.generation())
                    .whenComplete((nothing, failure) -> loop.execute(() -> onEnded(job, partition, failure)));
        }
    }

    @SuppressWarnings("ReferenceEquality") // The map is immutable, and most decisions pass it on as it is.
    private void follow(SortedMap<TopicId, TierPurge> pending) {
        if (pending == known) {
            return;
        }
        known = pending;
        jobs.values().removeIf(job -> !job.purge.equals(pending.get(job.purge.topicId())));
        turns.removeIf(job -> !isCurrent(job));
        pending.forEach((id, purge) -> {
            if (!jobs.containsKey(id)) {
                Job job = new Job(purge);
                jobs.put(id, job);
                turns.add(job);
            }
        });
    }

    private boolean isCurrent(Job job) {
        return job.equals(jobs.get(job.purge.topicId()));
    }

    private void onEnded(Job job, int partition, @Nullable Throwable failure) {
        running--;
        if (isCurrent(job)) {
            if (failure == null) {
                onPurged(job);
            } else {
                onFailed(job, partition, failure);
            }
        }
        advance();
        if (failure != null && StoreException.in(failure).isEmpty()) {
            throw new IllegalStateException("the purge of " + job.purge.topic() + "-" + partition + " failed", failure);
        }
    }

    private void onPurged(Job job) {
        job.done++;
        job.nextPause = FIRST_PAUSE;
        if (job.done == job.purge.partitions()) {
            finish(job);
        }
    }

    private void finish(Job job) {
        ports.finish(job.purge, removed -> {
            if (removed) {
                LOG.info(
                        "purged generation {} of topic {} ({}) from the bucket",
                        job.purge.generation(),
                        job.purge.topic(),
                        job.purge.topicId());
            } else {
                pause(job, () -> finish(job));
            }
            advance();
        });
    }

    private void onFailed(Job job, int partition, Throwable failure) {
        job.failed.add(partition);
        if (job.paused) {
            return;
        }
        if (job.nextPause.equals(FIRST_PAUSE)) {
            LOG.warn(
                    "cannot purge {}-{} from the bucket, retrying: {}",
                    job.purge.topic(),
                    partition,
                    StoreException.in(failure).map(StoreException::getMessage).orElseGet(failure::toString));
        }
        turns.remove(job);
        pause(job, () -> turns.add(job));
    }

    private void pause(Job job, Runnable then) {
        Duration pause = job.nextPause;
        Duration doubled = pause.multipliedBy(2);
        job.nextPause = doubled.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : doubled;
        job.paused = true;
        var _ = loop.schedule(pause, () -> {
            job.paused = false;
            follow(ports.pending());
            if (isCurrent(job)) {
                then.run();
            }
            advance();
        });
    }
}
