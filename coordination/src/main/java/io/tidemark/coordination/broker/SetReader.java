package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this broker's copy of a {@link WatchedSet}. It reads only the chunks that it lacks, and replaces the copy when it has all that one
 * root names. Confined to its loop.
 */
final class SetReader<K, V> {
    private static final Duration RETRY = Duration.ofSeconds(1);
    /** The repair of a chunk fires no watch. */
    private static final Duration DAMAGE_RETRY = Duration.ofSeconds(5);

    private static final int MAX_OVERTAKEN = 3;

    private final ZkSession session;
    private final EventLoop loop;
    private final SetKind<K, V> kind;
    private final WatchedNode node;
    private final ChunkIndex<K, V> index;
    private final Consumer<Content<K, V>> listener;
    private final Runnable onOvertaken;
    private final Map<String, Chunk<K, V>> cache = new HashMap<>();
    private final List<Consumer<Optional<Content<K, V>>>> waiters = new ArrayList<>();

    private @Nullable ZkNode latestRoot;
    private @Nullable Content<K, V> current;
    private boolean fetching;
    private int overtaken;
    private Cancellable retry = () -> {};

    /**
     * The set as one root has it.
     *
     * @param root null if there is none
     * @param problem why the set is damaged, and so has no entries; else empty
     */
    record Content<K, V>(@Nullable ZkNode root, boolean inChunks, List<Chunk<K, V>> chunks, String problem) {
        static <K, V> Content<K, V> of(@Nullable ZkNode root, boolean inChunks, List<Chunk<K, V>> chunks) {
            return new Content<>(root, inChunks, chunks, "");
        }

        static <K, V> Content<K, V> damaged(ZkNode root, String problem) {
            return new Content<>(root, false, List.of(), problem);
        }

        List<Map.Entry<K, V>> entries() {
            List<Map.Entry<K, V>> entries = new ArrayList<>();
            chunks.forEach(chunk -> entries.addAll(chunk.entries().entrySet()));
            return entries;
        }
    }

    /** @param onOvertaken runs when writers keep deleting chunks before they are read */
    SetReader(
            ZkSession session,
            EventLoop loop,
            SetKind<K, V> kind,
            Consumer<Content<K, V>> listener,
            Runnable onOvertaken) {
        this.session = session;
        this.loop = loop;
        this.kind = kind;
        this.node = new WatchedNode(session, loop, kind.spec().path());
        this.index = new ChunkIndex<>(kind::counts);
        this.listener = listener;
        this.onOvertaken = onOvertaken;
    }

    void start() {
        node.watch(this::rootIs);
    }

    /** Empty before the first read. */
    Optional<Content<K, V>> current() {
        return Optional.ofNullable(current);
    }

    /** Of the {@link #current} set, and valid only in this task of the loop. */
    SetDraft<K, V> newDraft() {
        return new SetDraft<>(index);
    }

    /** Gives the {@link #current} set as it is now or later, or nothing if ZooKeeper does not respond. */
    void read(Consumer<Optional<Content<K, V>>> callback) {
        node.read(found -> {
            if (WatchedNode.isConclusive(found)) {
                waiters.add(callback);
                rootIs(found.value());
            } else {
                callback.accept(Optional.empty());
            }
        });
    }

    /** This broker has written the root and its new chunks. Runs {@code done} when the listener has them. */
    void written(ZkNode root, List<Chunk<K, V>> chunks, Runnable done) {
        chunks.forEach(chunk -> cache.put(chunk.name(), chunk));
        waiters.add(content -> done.run());
        rootIs(root);
    }

    /** A session responds in order, so each root is at least as new as the one before. */
    private void rootIs(@Nullable ZkNode root) {
        latestRoot = root;
        if (!fetching) {
            resolve();
        }
    }

    private void resolve() {
        ZkNode root = latestRoot;
        List<Consumer<Optional<Content<K, V>>>> served = List.copyOf(waiters);
        waiters.clear();
        Content<K, V> known = current;
        if (root == null) {
            cache.clear();
            adopt(Content.of(null, false, List.of()), served);
        } else if (known != null
                && known.problem().isEmpty()
                && known.root() != null
                && known.root().data().equals(root.data())) {
            current = Content.of(root, known.inChunks(), known.chunks());
            served.forEach(waiter -> waiter.accept(current()));
        } else {
            ChunkList.decode(root.data())
                    .ifPresentOrElse(
                            sizes -> new Fetch(root, sizes, served).start(), () -> adopt(inRoot(root), served));
        }
    }

    private Content<K, V> inRoot(ZkNode root) {
        cache.clear();
        Decoded<Map<K, V>> read = kind.decode(root.data());
        return read.isOk()
                ? Content.of(
                        root,
                        false,
                        List.of(new Chunk<>(Chunk.IN_ROOT, Chunk.bytesOf(root.data()), read.orThrow(), read.carry())))
                : Content.damaged(root, read.problem());
    }

    private void adopt(Content<K, V> content, List<Consumer<Optional<Content<K, V>>>> served) {
        boolean isKnownDamage = current != null
                && !content.problem().isEmpty()
                && content.problem().equals(current.problem());
        current = content;
        index.update(content.chunks());
        overtaken = 0;
        if (!isKnownDamage) {
            listener.accept(content);
        }
        served.forEach(waiter -> waiter.accept(Optional.of(content)));
    }

    private void readLater(Duration delay) {
        retry.cancel();
        retry = loop.schedule(
                delay,
                () -> read(content -> {
                    if (content.isEmpty()) {
                        readLater(RETRY);
                    }
                }));
    }

    /** Gets the chunks of one root. */
    private final class Fetch {
        private final ZkNode root;
        private final Map<String, Integer> sizes;
        private final List<Consumer<Optional<Content<K, V>>>> served;
        private String problem = "";
        private boolean disconnected;

        Fetch(ZkNode root, Map<String, Integer> sizes, List<Consumer<Optional<Content<K, V>>>> served) {
            this.root = root;
            this.sizes = sizes;
            this.served = served;
        }

        void start() {
            cache.values().removeIf(chunk -> !Objects.equals(sizes.get(chunk.name()), chunk.bytes()));
            if (cache.size() == sizes.size()) {
                adoptChunks();
                return;
            }
            fetching = true;
            for (String name : sizes.keySet()) {
                if (!cache.containsKey(name)) {
                    String path = kind.spec().path() + "/" + name;
                    session.get(path, ZkSession.ZkWatch.NONE, read -> loop.execute(() -> take(name, path, read)));
                }
            }
            // Its response comes last, and tells a chunk that is lost from one that a change has replaced.
            node.read(this::finish);
        }

        private void take(String name, String path, ZkResult<ZkNode> read) {
            ZkNode chunk = read.value();
            if (chunk == null) {
                disconnected |= !WatchedNode.isConclusive(read) && read.kind() != ZkResult.Kind.NOT_AUTHORISED;
                problem = "cannot read " + path + ": " + read.kind();
                return;
            }
            int bytes = Chunk.bytesOf(chunk.data());
            Decoded<Map<K, V>> decoded = kind.decode(chunk.data());
            if (!Objects.equals(sizes.get(name), bytes)) {
                problem = "bad content of " + path + ": it has " + bytes + " bytes, not " + sizes.get(name);
            } else if (!decoded.isOk()) {
                problem = "in " + path + ": " + decoded.problem();
            } else {
                cache.put(name, new Chunk<>(name, bytes, decoded.orThrow(), decoded.carry()));
            }
        }

        private void finish(ZkResult<ZkNode> rootNow) {
            fetching = false;
            if (disconnected || !WatchedNode.isConclusive(rootNow)) {
                waiters.addAll(0, served);
                List<Consumer<Optional<Content<K, V>>>> failed = List.copyOf(waiters);
                waiters.clear();
                readLater(RETRY);
                failed.forEach(waiter -> waiter.accept(Optional.empty()));
                return;
            }
            ZkNode now = rootNow.value();
            boolean isCurrent = now != null && now.data().equals(root.data());
            if (problem.isEmpty()) {
                adoptChunks();
            } else if (isCurrent) {
                readLater(DAMAGE_RETRY);
                adopt(Content.damaged(root, problem), served);
            } else {
                waiters.addAll(0, served);
                if (++overtaken % MAX_OVERTAKEN == 0) {
                    onOvertaken.run();
                }
            }
            if (!root.equals(now) || !waiters.isEmpty()) {
                rootIs(now);
            }
        }

        private void adoptChunks() {
            List<Chunk<K, V>> chunks = sizes.keySet().stream()
                    .map(name -> Objects.requireNonNull(cache.get(name)))
                    .toList();
            adopt(Content.of(root, true, chunks), served);
        }
    }
}
