package io.tidemark.coordination.broker;

import io.tidemark.coordination.broker.SetReader.Content;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSession.CreateMode;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A set in ZooKeeper that every broker holds in memory and any broker changes.
 *
 * <p>Below storage format 3 its root node holds the entries. The first change after that moves them into chunks, children that are never
 * changed, and leaves their {@link ChunkList} in the root. Each change takes effect with one compare-and-set of the root, so it is atomic
 * however many chunks it has, and readers tell the two forms apart without knowing the format.
 *
 * <p>While ZooKeeper is away, the last content stands. If any part is damaged, the set has no entries and is not overwritten. State is confined
 * to the loop, where all callbacks run; it need not be the session's. Methods may be called on any thread.
 */
final class WatchedSet<K, V> {
    static final int MAX_WAITING = 10_000;
    static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_ATTEMPTS = 100;

    private final ZkSession session;
    private final EventLoop loop;
    private final SetKind<K, V> kind;
    private final String path;
    private final SetReader<K, V> reader;
    private final WriterQueue writers;
    /** Changes queue because Kafka's clients do not retry a refusal. */
    private final Deque<Change<K, V>> waiting = new ArrayDeque<>();

    private boolean busy;
    /** So many changes are written one by one, to find those for which their batch was refused. */
    private int singles;

    private long chunksNamed;

    /** @param edit changes the entries, and returns what reports its success */
    private record Change<K, V>(
            Function<SetDraft<K, V>, Runnable> edit, boolean validateOnly, BiConsumer<ErrorCode, String> refused) {}

    /** @param listener gets all entries after each change, and why there are none if the set is damaged, else an empty text */
    WatchedSet(
            ZkSession session, EventLoop loop, SetKind<K, V> kind, BiConsumer<List<Map.Entry<K, V>>, String> listener) {
        this.session = session;
        this.loop = loop;
        this.kind = kind;
        this.path = kind.spec().path();
        this.reader = new SetReader<>(
                session, loop, kind, content -> listener.accept(content.entries(), content.problem()), this::takeTurn);
        this.writers = new WriterQueue(session, loop, ZkPaths.writers(path));
    }

    /** Reads and watches, until the session is closed. */
    void start() {
        reader.start();
        loop.scheduleEvery(SWEEP_INTERVAL, this::sweep);
    }

    /**
     * Calls back once: {@code done} when the change is durable and the listener has it, or {@code refused}. After REQUEST_TIMED_OUT the
     * outcome is unknown; after any other error nothing has changed. Changes that wait are written together, in their order.
     *
     * @param edit changes the draft that it is given, and nothing else: it may run more than once
     */
    <R> void change(
            Function<SetDraft<K, V>, R> edit,
            boolean validateOnly,
            Consumer<R> done,
            BiConsumer<ErrorCode, String> refused) {
        Function<SetDraft<K, V>, Runnable> reporting = draft -> {
            R result = edit.apply(draft);
            return () -> done.accept(result);
        };
        loop.execute(() -> {
            if (waiting.size() >= MAX_WAITING) {
                refused.accept(
                        ErrorCode.THROTTLED,
                        MAX_WAITING + " changes of " + kind.spec().noun() + " are waiting; try again");
            } else {
                waiting.add(new Change<>(reporting, validateOnly, refused));
                next();
            }
        });
    }

    /** An empty change. In its turn nobody else writes, so it reads the whole set; it also deletes leftover chunks. */
    private void takeTurn() {
        if (!busy) {
            waiting.add(new Change<>(draft -> () -> {}, false, (error, message) -> {}));
            next();
        }
    }

    /** Looks for chunks of a change that failed, or whose broker died. */
    private void sweep() {
        session.children(
                path,
                ZkSession.ZkWatch.NONE,
                onLoop(listed -> reader.current()
                        .filter(content -> content.problem().isEmpty())
                        .filter(content -> !SetWrite.unused(namesIn(listed), content.chunks())
                                .isEmpty())
                        .ifPresent(content -> takeTurn())));
    }

    private void next() {
        if (busy || waiting.isEmpty()) {
            return;
        }
        busy = true;
        if (waiting.element().validateOnly()) {
            new Batch().attempt();
            return;
        }
        writers.enter(isTurn -> {
            Batch batch = new Batch();
            if (isTurn) {
                batch.attempt();
            } else {
                batch.unavailable();
            }
        });
    }

    private static List<String> namesIn(ZkResult<List<String>> listed) {
        return Objects.requireNonNullElse(listed.value(), List.of());
    }

    private <T> Consumer<T> onLoop(Consumer<T> callback) {
        return result -> loop.execute(() -> callback.accept(result));
    }

    /** The changes at the head of the queue that are written together, or one dry run. */
    private final class Batch {
        private final List<Change<K, V>> changes = new ArrayList<>(List.of(waiting.remove()));
        private final boolean validateOnly = changes.getFirst().validateOnly();
        private List<Runnable> successes = List.of();
        private int attempts;

        Batch() {
            if (singles > 0) {
                singles--;
                return;
            }
            while (!validateOnly && !waiting.isEmpty() && !waiting.element().validateOnly()) {
                changes.add(waiting.remove());
            }
        }

        void attempt() {
            if (++attempts > MAX_ATTEMPTS) {
                refuse(
                        ErrorCode.THROTTLED,
                        "other brokers keep changing the " + kind.spec().noun() + "; try again");
            } else if (reader.current().filter(Content::inChunks).isPresent()) {
                read(StorageFormat.LARGE_TOPICS);
            } else {
                ClusterFormat.read(session, onLoop(format -> format.ifPresentOrElse(this::read, this::unavailable)));
            }
        }

        private void read(int format) {
            reader.read(content -> {
                if (content.isEmpty()) {
                    unavailable();
                } else if (!content.get().problem().isEmpty()) {
                    refuse(ErrorCode.INVALID_CONFIG, content.get().problem());
                } else {
                    // The format may have been raised since it was read.
                    decide(content.get(), content.get().inChunks() ? StorageFormat.LARGE_TOPICS : format);
                }
            });
        }

        private void decide(Content<K, V> before, int format) {
            SetDraft<K, V> after = reader.newDraft();
            successes =
                    changes.stream().map(change -> change.edit().apply(after)).toList();
            SetWrite<K, V> write =
                    SetWrite.of(kind, before, after, format, () -> ChunkList.name(session.sessionId(), ++chunksNamed));
            if (write instanceof SetWrite.Nodes<K, V> nodes) {
                write(before, nodes);
            } else if (changes.size() > 1) {
                singles = changes.size();
                for (int i = changes.size() - 1; i >= 0; i--) {
                    waiting.addFirst(changes.get(i));
                }
                finish(() -> {});
            } else if (write instanceof SetWrite.Refused<K, V> refused) {
                refuse(refused.error(), refused.message());
            }
        }

        /** Also if nothing changes: the server that was read may lag, and only a write shows that. */
        private void write(Content<K, V> before, SetWrite.Nodes<K, V> nodes) {
            if (validateOnly) {
                succeed();
            } else if (!nodes.isStaged()) {
                commit(before, nodes);
            } else if (before.root() == null) {
                create(path, ChunkList.encode(List.of()), this::attempt);
            } else {
                stage(nodes.newTexts().entrySet().iterator(), () -> commit(before, nodes));
            }
        }

        /** One at a time, so that the controller's writes in the same session never wait behind megabytes. */
        private void stage(Iterator<Map.Entry<String, String>> chunks, Runnable next) {
            if (chunks.hasNext()) {
                Map.Entry<String, String> chunk = chunks.next();
                create(path + "/" + chunk.getKey(), chunk.getValue(), () -> stage(chunks, next));
            } else {
                next.run();
            }
        }

        private void create(String node, String text, Runnable next) {
            session.create(node, text, CreateMode.PERSISTENT, onLoop(created -> {
                if (created.isOk()) {
                    next.run();
                } else if (WatchedNode.isConflict(created.kind())) {
                    attempt();
                } else {
                    unavailable();
                }
            }));
        }

        private void commit(Content<K, V> before, SetWrite.Nodes<K, V> nodes) {
            session.children(path, ZkSession.ZkWatch.NONE, onLoop(listed -> {
                if (WatchedNode.isConclusive(listed)) {
                    session.multi(
                            nodes.commit(path, before, namesIn(listed)), onLoop(result -> committed(nodes, result)));
                } else {
                    unavailable();
                }
            }));
        }

        private void committed(SetWrite.Nodes<K, V> nodes, ZkResult<List<ZkStat>> result) {
            if (result.isOk()) {
                ZkStat root = Objects.requireNonNull(result.value()).getFirst();
                writers.leave();
                reader.written(new ZkNode(nodes.rootText(), root), nodes.chunks(), this::succeed);
            } else if (result.kind() == ZkResult.Kind.MULTI_FAILED) {
                attempt();
            } else {
                refuse(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "ZooKeeper did not confirm the change (" + result.kind() + "); it may have been applied");
            }
        }

        void unavailable() {
            refuse(
                    ErrorCode.BROKER_NOT_AVAILABLE,
                    "cannot reach the " + kind.spec().noun() + " in ZooKeeper");
        }

        private void succeed() {
            finish(() -> successes.forEach(Runnable::run));
        }

        private void refuse(ErrorCode error, String message) {
            finish(() -> changes.forEach(change -> change.refused().accept(error, message)));
        }

        private void finish(Runnable report) {
            writers.leave();
            busy = false;
            report.run();
            next();
        }
    }
}
