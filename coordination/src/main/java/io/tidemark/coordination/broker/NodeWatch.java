package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads one node after each change and each reconnect, until the session is closed. Confined to the session's loop. */
final class NodeWatch {
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final ZkSession session;
    private final EventLoop loop;
    private final String path;
    private final Consumer<@Nullable ZkNode> listener;

    /** Only the latest read leads to another, so that watches and retries do not multiply. */
    private long reads;

    private NodeWatch(ZkSession session, EventLoop loop, String path, Consumer<@Nullable ZkNode> listener) {
        this.session = session;
        this.loop = loop;
        this.path = path;
        this.listener = listener;
    }

    /** @param listener gets null if the node does not exist */
    static void start(ZkSession session, EventLoop loop, String path, Consumer<@Nullable ZkNode> listener) {
        NodeWatch watch = new NodeWatch(session, loop, path, listener);
        session.onState(state -> {
            if (state == ZkSession.State.CONNECTED) {
                watch.read();
            }
        });
    }

    /** Whether a read found the node, or found that there is none. */
    static boolean isConclusive(ZkResult<?> result) {
        return result.isOk() || result.kind() == ZkResult.Kind.NO_NODE;
    }

    private void read() {
        long number = ++reads;
        Runnable again = () -> {
            if (number == reads) {
                read();
            }
        };
        session.exists(path, changed -> again.run(), watched -> {
            if (!isConclusive(watched)) {
                loop.schedule(RETRY, again);
            }
        });
        session.get(path, ZkSession.ZkWatch.NONE, found -> {
            if (isConclusive(found)) {
                listener.accept(found.value());
            } else {
                loop.schedule(RETRY, again);
            }
        });
    }
}
