package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Lets the brokers that want to change a {@link WatchedSet} take turns, in the order of their ephemeral nodes. Without it a long change would
 * always lose to short ones. It is no lock: compare-and-set keeps the set correct if two brokers write at once. Confined to its loop.
 */
final class WriterQueue {
    /** A broker that is first for so long while others wait loses its place. */
    static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Comparator<String> ORDER =
            Comparator.comparingInt(WriterQueue::number).thenComparing(Comparator.naturalOrder());

    private final ZkSession session;
    private final EventLoop loop;
    private final String path;

    /** Empty outside the queue. */
    private String place = "";
    /** Only the latest look at the queue counts. */
    private long looks;

    private Cancellable patience = () -> {};

    WriterQueue(ZkSession session, EventLoop loop, String path) {
        this.session = session;
        this.loop = loop;
        this.path = path;
    }

    /** Gives true at this broker's turn, or false if ZooKeeper does not respond. {@link #leave} must follow either. */
    void enter(Consumer<Boolean> callback) {
        session.children(path, ZkSession.ZkWatch.NONE, onLoop(listed -> {
            if (listed.kind() == ZkResult.Kind.NO_NODE) {
                create(path, ZkSession.CreateMode.PERSISTENT, () -> enter(callback), callback);
            } else if (listed.isOk()) {
                int last = Objects.requireNonNull(listed.value()).stream()
                        .mapToInt(WriterQueue::number)
                        .max()
                        .orElse(0);
                place = (last + 1L) + "-" + Long.toHexString(session.sessionId());
                create(path + "/" + place, ZkSession.CreateMode.EPHEMERAL, () -> look(callback), callback);
            } else {
                callback.accept(false);
            }
        }));
    }

    /** Does nothing outside the queue. */
    void leave() {
        if (!place.isEmpty()) {
            delete(place);
            place = "";
        }
    }

    private void create(String node, ZkSession.CreateMode mode, Runnable next, Consumer<Boolean> callback) {
        session.create(node, "", mode, onLoop(created -> {
            if (created.isOk() || created.kind() == ZkResult.Kind.NODE_EXISTS) {
                next.run();
            } else {
                callback.accept(false);
            }
        }));
    }

    private void look(Consumer<Boolean> callback) {
        patience.cancel();
        long number = ++looks;
        Runnable again = () -> {
            if (number == looks) {
                look(callback);
            }
        };
        session.children(path, changed -> loop.execute(again), onLoop(listed -> {
            if (number != looks) {
                return;
            }
            List<String> places = Objects.requireNonNullElse(listed.value(), List.of());
            String first = places.stream().min(ORDER).orElse(place);
            if (first.equals(place) || !places.contains(place)) {
                looks++;
                callback.accept(WatchedNode.isConclusive(listed));
            } else {
                patience = loop.schedule(PATIENCE, () -> {
                    delete(first);
                    again.run();
                });
            }
        }));
    }

    private void delete(String name) {
        session.delete(path + "/" + name, ZkSession.ANY_VERSION, deleted -> {
            if (deleted.kind() == ZkResult.Kind.CONNECTION_LOST) {
                loop.schedule(RETRY, () -> delete(name));
            }
        });
    }

    private static int number(String place) {
        return ZkPaths.number(place.split("-", 2)[0]).orElse(0);
    }

    private <T> Consumer<T> onLoop(Consumer<T> callback) {
        return result -> loop.execute(() -> callback.accept(result));
    }
}
