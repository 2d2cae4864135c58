package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredQuotas;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaChange;
import io.tidemark.runtime.EventLoop;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's quotas in one node, which every broker watches and any broker replaces by compare-and-set. State is confined to the
 * session's loop, where callbacks run; methods may be called on any thread.
 *
 * <p>While ZooKeeper is unreachable, the quotas that were last read hold. An unreadable node throttles nobody, and is not overwritten.
 */
public final class QuotaStore {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaStore.class);
    private static final int MAX_WAITING = 1_000;
    private static final int MAX_ATTEMPTS = 1_000;

    private final WatchedNode node;
    private final EventLoop loop;
    private final Consumer<List<ClientQuota>> listener;

    /** The first is in progress. Changes queue because Kafka's clients do not retry a refusal. */
    private final Queue<Pending> waiting = new ArrayDeque<>();

    private volatile List<String> unreadable = List.of();

    /**
     * How a request ended.
     *
     * @param error after REQUEST_TIMED_OUT the outcome is unknown; after any other error nothing has changed
     * @param before for each change, what its entity had before it; empty if there is an error
     */
    public record Outcome(ErrorCode error, String message, List<ClientQuota> before) {}

    private record Pending(List<QuotaChange> changes, boolean validateOnly, Consumer<Outcome> callback) {}

    /** @param listener gets all quotas after each change, and maybe in between */
    public QuotaStore(ZkSession session, EventLoop loop, Consumer<List<ClientQuota>> listener) {
        this.node = new WatchedNode(session, loop, ZkPaths.QUOTAS);
        this.loop = loop;
        this.listener = listener;
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        node.watch(read -> adopt(decode(read)));
    }

    /** How many entries cannot be read, wholly or in part; 1 if the whole node cannot. */
    public int unreadable() {
        return unreadable.size();
    }

    /** Applies all changes or none. Calls back once, when they are durable and the listener has them. */
    public void alter(List<QuotaChange> changes, boolean validateOnly, Consumer<Outcome> callback) {
        loop.execute(() -> {
            if (waiting.size() == MAX_WAITING) {
                callback.accept(new Outcome(ErrorCode.THROTTLED, "too many changes of quotas are waiting", List.of()));
                return;
            }
            waiting.add(new Pending(changes, validateOnly, callback));
            if (waiting.size() == 1) {
                attempt(1);
            }
        });
    }

    private void adopt(Decoded<StoredQuotas> read) {
        StoredQuotas quotas = read.toOptional().orElse(StoredQuotas.NONE);
        List<String> skipped = read.isOk() ? quotas.unreadable() : List.of(read.problem());
        if (!skipped.isEmpty() && !skipped.equals(unreadable)) {
            LOG.error(
                    "this version cannot read {} quotas, so they throttle nobody; the first is {}",
                    skipped.size(),
                    Escapes.masked(skipped.get(0), 500));
        }
        unreadable = skipped;
        listener.accept(quotas.list());
    }

    private void attempt(int number) {
        node.read(found -> {
            Decoded<StoredQuotas> before = decode(found.value());
            if (!WatchedNode.isConclusive(found)) {
                refuse(ErrorCode.BROKER_NOT_AVAILABLE, "cannot read the quotas in ZooKeeper: " + found.kind());
            } else if (!before.isOk()) {
                refuse(ErrorCode.INVALID_CONFIG, before.problem());
            } else {
                replace(found.value(), before.orThrow().apply(waiting.element().changes()), number);
            }
        });
    }

    private void replace(@Nullable ZkNode old, StoredQuotas.Changed changed, int number) {
        String text = changed.quotas().encode();
        Outcome done = new Outcome(ErrorCode.NONE, "", changed.before());
        if (!WatchedNode.fits(text)) {
            refuse(ErrorCode.POLICY_VIOLATION, "the quotas would take more than " + WatchedNode.MAX_BYTES + " bytes");
        } else if (waiting.element().validateOnly()) {
            finish(done);
        } else {
            node.replace(old, text, written -> {
                if (written == ZkResult.Kind.OK) {
                    listener.accept(changed.quotas().list());
                    finish(done);
                } else if (!WatchedNode.isConflict(written)) {
                    refuse(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "ZooKeeper did not confirm the change (" + written + "); it may have been applied");
                } else if (number < MAX_ATTEMPTS) {
                    attempt(number + 1);
                } else {
                    refuse(ErrorCode.THROTTLED, "other brokers keep changing the quotas; try again");
                }
            });
        }
    }

    private void refuse(ErrorCode error, String message) {
        finish(new Outcome(error, message, List.of()));
    }

    private void finish(Outcome outcome) {
        Pending done = waiting.remove();
        if (!waiting.isEmpty()) {
            attempt(1);
        }
        done.callback().accept(outcome);
    }

    private static Decoded<StoredQuotas> decode(@Nullable ZkNode node) {
        return node == null
                ? new Decoded<>(ZkPaths.QUOTAS, StoredQuotas.NONE, ZkCodec.NOTHING_CARRIED, "")
                : StoredQuotas.decode(ZkPaths.QUOTAS, node.data());
    }
}
