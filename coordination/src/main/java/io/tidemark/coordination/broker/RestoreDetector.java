package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.RestoreNodes;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkOp;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that ZooKeeper was restored from a backup, and announces it to the controller.
 *
 * <p>The broker raises the count of its {@link ClusterMark} in ZooKeeper, and then on disk: before each registration, soon after
 * each push or block of producer ids, and periodically. Nobody else writes that node, so whatever other brokers have done since a
 * restore, this one finds its count too low. Every write checks the versions that were read, so a stale read from a lagging member
 * of the ensemble announces nothing. Neither a push nor an election waits for a write.
 *
 * <p>Callable from any thread; runs on the session's loop.
 */
public final class RestoreDetector {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreDetector.class);

    /** The pause between two writes, and before a retry. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Lets a broker of an idle cluster recognise any backup that is older than this when the broker stops. */
    private static final Duration PERIOD = Duration.ofSeconds(30);

    private final ZkSession session;
    private final EventLoop loop;
    private final String path;
    private final Consumer<ClusterMark> store;
    private final Runnable onRestore;
    private final SafetyRules rules;
    private ClusterMark seen;
    private ClusterMark written;
    private Cancellable next = () -> {};
    private @Nullable Runnable waiting;
    private boolean started;
    private boolean stopped;
    private boolean writing;
    private boolean due;

    /**
     * What the detector needs of its broker.
     *
     * @param onDisk the mark that the log directories held at the start
     * @param store writes a mark to the log directories, without blocking the caller
     * @param onRestore called on the loop when a restore is suspected, before the broker registers again
     */
    public record Local(int brokerId, ClusterMark onDisk, Consumer<ClusterMark> store, Runnable onRestore) {}

    public RestoreDetector(ZkSession session, EventLoop loop, Local local, SafetyRules rules) {
        this.session = session;
        this.loop = loop;
        this.path = RestoreNodes.mark(local.brokerId());
        this.seen = local.onDisk();
        this.written = seen;
        this.store = local.store();
        this.onRestore = local.onRestore();
        this.rules = rules;
    }

    /**
     * Runs {@code done} on the loop once ZooKeeper is known not to be behind, or the restore is announced. Replaces the
     * callback of an earlier call.
     */
    public void check(Runnable done) {
        loop.execute(() -> {
            started = true;
            waiting = done;
            if (!writing) {
                read();
            }
        });
    }

    /** The broker has applied a push. */
    public void applied(ClusterUpdate update, int controllerEpoch) {
        loop.execute(() -> advance(seen.after(update, controllerEpoch)));
    }

    /** The broker was given producer ids below {@code end}. */
    public void gotProducerIds(long end) {
        loop.execute(() -> advance(seen.afterProducerIds(end)));
    }

    /** Begins no further write. */
    public void stop() {
        loop.execute(() -> {
            stopped = true;
            next.cancel();
        });
    }

    private void advance(ClusterMark mark) {
        seen = mark;
        if (started && !due && !writing) {
            readAfter(PAUSE);
        }
        due = true;
    }

    private void readAfter(Duration delay) {
        next.cancel();
        next = loop.schedule(delay, this::read);
    }

    private void read() {
        next.cancel();
        if (stopped) {
            return;
        }
        writing = true;
        due = false;
        Runnable done = waiting;
        waiting = null;
        // Take the mark before the reads: an epoch seen after them does not show that they are behind.
        ClusterMark before = seen;
        List<String> paths = List.of(path, ZkPaths.CONTROLLER_EPOCH, ZkPaths.CONTROLLER, RestoreNodes.RESTORED);
        SortedMap<String, ZkResult<ZkNode>> answers = new TreeMap<>();
        session.getAll(paths, (read, answer) -> {
            answers.put(read, answer);
            if (answers.size() == paths.size()) {
                write(before, answers, done);
            }
        });
    }

    private void write(ClusterMark before, SortedMap<String, ZkResult<ZkNode>> answers, @Nullable Runnable done) {
        SortedMap<String, ZkNode> nodes = new TreeMap<>();
        for (Map.Entry<String, ZkResult<ZkNode>> answer : answers.entrySet()) {
            ZkNode node = answer.getValue().value();
            if (node != null) {
                nodes.put(answer.getKey(), node);
            } else if (answer.getValue().kind() != ZkResult.Kind.NO_NODE) {
                retry(answer.getValue().kind(), done);
                return;
            }
        }
        Decoded<ClusterMark> stored = RestoreNodes.decode(path, nodes.get(path));
        ZkNode epoch = nodes.get(ZkPaths.CONTROLLER_EPOCH);
        boolean restored = RestoreNodes.isBehind(before, stored, epoch) && rules.keeps(SafetyRule.RESTORE_IS_NOTICED);
        if (restored) {
            // A push of the backup's state may have called a broker emptied that has returned since.
            seen = seen.merge(written);
        }
        long storedCount = stored.toOptional().orElse(ClusterMark.NONE).count();
        ClusterMark mark = seen.withCount(Math.max(seen.count(), storedCount) + 1);
        List<ZkOp> operations = new ArrayList<>(List.of(RestoreNodes.put(path, nodes.get(path), mark)));
        if (restored) {
            // Before the write, whose reply may be lost.
            onRestore.run();
            operations.addAll(RestoreNodes.announce(
                    mark, epoch, nodes.get(ZkPaths.CONTROLLER), nodes.get(RestoreNodes.RESTORED), rules));
        }
        session.multi(operations, answer -> {
            if (!answer.isOk()) {
                retry(answer.kind(), done);
                return;
            }
            if (restored) {
                LOG.warn(
                        "ZooKeeper was restored from a backup: {} has count {}, but this broker has seen {}",
                        path,
                        storedCount,
                        before);
                // On disk at once, so that a second restore of the same backup does not lead to the same epochs.
                int announced = rules.keeps(SafetyRule.ANNOUNCED_EPOCH_IS_STORED)
                        ? RestoreNodes.announcedEpoch(mark, epoch, rules)
                        : 0;
                seen = seen.afterControllerEpoch(announced);
                onWritten(mark.afterControllerEpoch(announced), done);
            } else {
                onWritten(mark, done);
            }
        });
    }

    private void onWritten(ClusterMark mark, @Nullable Runnable done) {
        writing = false;
        written = mark;
        seen = seen.withCount(mark.count());
        if (rules.keeps(SafetyRule.MARK_IS_STORED)) {
            store.accept(mark);
        }
        if (waiting != null) {
            read();
            return;
        }
        readAfter(due ? PAUSE : PERIOD);
        if (done != null) {
            done.run();
        }
    }

    private void retry(ZkResult.Kind why, @Nullable Runnable done) {
        if (why == ZkResult.Kind.NOT_AUTHORISED) {
            LOG.warn("ZooKeeper refuses access to {} or {}", path, RestoreNodes.RESTORED);
        }
        writing = false;
        due = true;
        if (waiting == null) {
            waiting = done;
        }
        readAfter(PAUSE);
    }
}
