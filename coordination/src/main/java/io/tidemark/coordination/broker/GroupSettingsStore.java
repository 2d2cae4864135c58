package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredGroupSettings;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import io.tidemark.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The setting overrides of all groups in one node, which every broker watches and any broker replaces by compare-and-set. State is
 * confined to the session's loop, where callbacks run; methods may be called on any thread.
 *
 * <p>While ZooKeeper is unreachable or the node unreadable, what was last read stays in force. An unreadable node is not overwritten.
 */
public final class GroupSettingsStore {
    static final int MAX_GROUPS = 2_000;
    static final int MAX_WAITING = 64;

    private static final Logger LOG = LoggerFactory.getLogger(GroupSettingsStore.class);
    private static final int MAX_ATTEMPTS = 10;

    private final WatchedNode node;
    private final EventLoop loop;
    private final Consumer<Map<String, Map<String, String>>> listener;
    /** The first is in progress. */
    private final Queue<Pending> waiting = new ArrayDeque<>();

    private volatile int unreadable;

    /**
     * A change of one group.
     *
     * @param objection why the group may not have the overrides that result, if it may not
     */
    public record Request(
            String group,
            SettingsChange change,
            Function<Map<String, String>, Optional<String>> objection,
            boolean validateOnly) {}

    /**
     * How a request ended.
     *
     * @param error after REQUEST_TIMED_OUT the outcome is unknown; after any other error nothing has changed
     * @param overrides all of the group afterwards; empty if there is an error
     */
    public record Outcome(ErrorCode error, String message, Map<String, String> overrides) {}

    private record Pending(Request request, Consumer<Outcome> callback) {}

    /** @param listener gets the overrides by group after each change, and maybe in between */
    public GroupSettingsStore(ZkSession session, EventLoop loop, Consumer<Map<String, Map<String, String>>> listener) {
        this.node = new WatchedNode(session, loop, ZkPaths.CONFIG_GROUPS);
        this.loop = loop;
        this.listener = listener;
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        node.watch(found -> {
            Decoded<StoredGroupSettings> read = StoredGroupSettings.decode(found);
            unreadable = read.isOk() ? 0 : 1;
            read.toOptional()
                    .ifPresentOrElse(
                            stored -> listener.accept(stored.byGroup()),
                            () -> LOG.error("cannot read the settings of groups: {}", read.problem()));
        });
    }

    /** 1 if the node is unreadable, else 0. */
    public int unreadable() {
        return unreadable;
    }

    /** Calls back once, when the change is durable and the listener has it. */
    public void alter(Request request, Consumer<Outcome> callback) {
        loop.execute(() -> {
            if (waiting.size() == MAX_WAITING) {
                callback.accept(
                        new Outcome(ErrorCode.THROTTLED, "too many changes of groups are waiting", new TreeMap<>()));
                return;
            }
            waiting.add(new Pending(request, callback));
            if (waiting.size() == 1) {
                attempt(1);
            }
        });
    }

    private void attempt(int number) {
        node.read(found -> {
            Decoded<StoredGroupSettings> before = StoredGroupSettings.decode(found.value());
            if (!WatchedNode.isConclusive(found)) {
                refuse(ErrorCode.BROKER_NOT_AVAILABLE, "cannot read the settings in ZooKeeper: " + found.kind());
            } else if (!before.isOk()) {
                refuse(ErrorCode.INVALID_CONFIG, before.problem());
            } else {
                decide(found.value(), before, number);
            }
        });
    }

    private void decide(@Nullable ZkNode old, Decoded<StoredGroupSettings> read, int number) {
        Request request = waiting.element().request();
        StoredGroupSettings before = read.orThrow();
        Map<String, String> overrides = request.change().appliedTo(before.of(request.group()));
        StoredGroupSettings after = before.with(request.group(), overrides);
        String text = after.encode(read.carry());
        Optional<String> objection = request.objection().apply(overrides);
        Outcome done = new Outcome(ErrorCode.NONE, "", overrides);
        if (objection.isPresent()) {
            refuse(ErrorCode.INVALID_CONFIG, objection.get());
        } else if (after.size() > Math.max(MAX_GROUPS, before.size()) || !WatchedNode.fits(text)) {
            refuse(
                    ErrorCode.POLICY_VIOLATION,
                    "at most " + MAX_GROUPS + " groups can have settings, in " + WatchedNode.MAX_BYTES
                            + " bytes; \"tidemark config groups\" lists them");
        } else if (request.validateOnly()) {
            finish(done);
        } else {
            node.replace(old, text, written -> {
                if (written == ZkResult.Kind.OK) {
                    listener.accept(after.byGroup());
                    finish(done);
                } else {
                    onFailedWrite(written, number);
                }
            });
        }
    }

    private void onFailedWrite(ZkResult.Kind failure, int number) {
        if (!WatchedNode.isConflict(failure)) {
            refuse(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "ZooKeeper did not confirm the change (" + failure + "); it may have been applied");
        } else if (number < MAX_ATTEMPTS) {
            attempt(number + 1);
        } else {
            refuse(ErrorCode.THROTTLED, "other brokers keep changing the settings of groups; try again");
        }
    }

    private void refuse(ErrorCode error, String message) {
        finish(new Outcome(error, message, new TreeMap<>()));
    }

    private void finish(Outcome outcome) {
        Pending done = waiting.remove();
        if (!waiting.isEmpty()) {
            attempt(1);
        }
        done.callback().accept(outcome);
    }
}
