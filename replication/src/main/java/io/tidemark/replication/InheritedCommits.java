package io.tidemark.replication;

import io.tidemark.core.log.Log;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.replication.internal.CommitFiles;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Makes leaders' {@link InheritedCommit}s durable in the background, all that are waiting in one write. An entry outlives its log, since
 * the replicas that a reassignment adds record none. Thread-safe.
 */
final class InheritedCommits {
    /** Entries whose log was deleted or moved away. */
    private static final int MOST_WITHOUT_LOG = 10_000;

    private final CommitFiles files;
    private final ReplicaManager.Storage storage;
    private final Scheduler scheduler;
    private final Consumer<Partition> onRecorded;
    private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();
    private volatile SortedMap<CommitFiles.Key, InheritedCommit> durable;
    private boolean closed;

    private record Request(Partition partition, InheritedCommit commit) {}

    /** @param onRecorded called with no lock held */
    InheritedCommits(
            CommitFiles files, ReplicaManager.Storage storage, Scheduler scheduler, Consumer<Partition> onRecorded) {
        this.files = files;
        this.storage = storage;
        this.scheduler = scheduler;
        this.onRecorded = onRecorded;
        this.durable = files.read();
    }

    /** Records the commits of this replica from now on. */
    void serve(Partition partition) {
        partition.commitGate().recordWith(commit -> {
            waiting.add(new Request(partition, commit));
            scheduler.schedule(Duration.ZERO, this::flush);
        });
    }

    /** Never waits for a write. */
    Optional<InheritedCommit> find(TopicId topicId, TopicPartition partition) {
        return Optional.ofNullable(durable.get(new CommitFiles.Key(topicId, partition.partition())));
    }

    /** Waits for a write that is under way, and drops all later ones. */
    synchronized void close() {
        closed = true;
    }

    private void flush() {
        try {
            writeWaiting().forEach(request -> onRecorded.accept(request.partition()));
        } catch (KafkaStorageException e) {
            storage.failures().onStorageFailure(e);
        }
    }

    private synchronized List<Request> writeWaiting() {
        List<Request> taken = new ArrayList<>();
        while (!closed && !waiting.isEmpty()) {
            taken.add(waiting.remove());
        }
        if (!taken.isEmpty()) {
            SortedMap<CommitFiles.Key, InheritedCommit> next = bounded();
            taken.forEach(request -> next.put(key(request.partition().log()), request.commit()));
            files.write(next);
            durable = next;
            taken.forEach(request -> request.partition().commitGate().onRecorded(request.commit()));
        }
        return taken;
    }

    private SortedMap<CommitFiles.Key, InheritedCommit> bounded() {
        SortedMap<CommitFiles.Key, InheritedCommit> withoutLog = new TreeMap<>(durable);
        storage.logs().logs().forEach(log -> withoutLog.remove(key(log)));
        SortedMap<CommitFiles.Key, InheritedCommit> kept = new TreeMap<>(durable);
        withoutLog.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> -entry.getValue().leaderEpoch()))
                .skip(MOST_WITHOUT_LOG)
                .forEach(entry -> kept.remove(entry.getKey()));
        return kept;
    }

    private static CommitFiles.Key key(Log log) {
        return new CommitFiles.Key(log.topicId(), log.partition().partition());
    }
}
