package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkStat;
import io.tidemark.runtime.EventLoop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node that every broker watches, and that any broker replaces by compare-and-set. Confined to its loop, which need not be the session's. */
final class WatchedNode {
    /** ZooKeeper closes the connection of a client that writes 1 MiB. */
    static final int MAX_BYTES = 1_000_000;

    private static final Duration RETRY = Duration.ofSeconds(1);

    private final ZkSession session;
    private final EventLoop loop;
    private final String path;

    /** Only the latest read leads to another, so that watches and retries do not multiply. */
    private long reads;

    WatchedNode(ZkSession session, EventLoop loop, String path) {
        this.session = session;
        this.loop = loop;
        this.path = path;
    }

    /** Whether a read found the node, or found that there is none. */
    static boolean isConclusive(ZkResult<?> result) {
        return result.isOk() || result.kind() == ZkResult.Kind.NO_NODE;
    }

    /** Whether a {@link #replace} failed because the node had changed since it was read. */
    static boolean isConflict(ZkResult.Kind kind) {
        return kind == ZkResult.Kind.BAD_VERSION || kind == ZkResult.Kind.NODE_EXISTS || kind == ZkResult.Kind.NO_NODE;
    }

    static boolean fits(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES;
    }

    /**
     * Reads the node after each change and each reconnect, until the session is closed. Call it once.
     *
     * @param listener gets null if the node does not exist
     */
    void watch(Consumer<@Nullable ZkNode> listener) {
        session.onState(state -> {
            if (state == ZkSession.State.CONNECTED) {
                loop.execute(() -> readAndWatch(listener));
            }
        });
    }

    void read(Consumer<ZkResult<ZkNode>> callback) {
        session.get(path, ZkSession.ZkWatch.NONE, found -> loop.execute(() -> callback.accept(found)));
    }

    /**
     * Writes the text if the node is still as it was read. Call it even if the text is unchanged: the server that was read may lag, and only a write shows that.
     *
     * @param old null if there was no node
     */
    void replace(@Nullable ZkNode old, String text, Consumer<ZkResult.Kind> callback) {
        Consumer<ZkResult<ZkStat>> written = result -> loop.execute(() -> callback.accept(result.kind()));
        if (old == null) {
            session.create(path, text, ZkSession.CreateMode.PERSISTENT, written);
        } else {
            session.set(path, text, old.stat().version(), written);
        }
    }

    private void readAndWatch(Consumer<@Nullable ZkNode> listener) {
        long number = ++reads;
        Runnable again = () -> {
            if (number == reads) {
                readAndWatch(listener);
            }
        };
        session.exists(path, changed -> loop.execute(again), watched -> {
            if (!isConclusive(watched)) {
                loop.schedule(RETRY, again);
            }
        });
        read(found -> {
            if (isConclusive(found)) {
                listener.accept(found.value());
            } else {
                loop.schedule(RETRY, again);
            }
        });
    }
}
