package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.Randomness;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's SASL users in one node, which every broker watches and any broker replaces by compare-and-set. State is confined
 * to the session's loop, where callbacks run; methods may be called on any thread.
 *
 * <p>While ZooKeeper is unreachable, the users that were last read stay valid. An unreadable node authenticates nobody, and is not overwritten.
 */
public final class UserStore {
    static final int MAX_WAITING = 64;

    private static final Logger LOG = LoggerFactory.getLogger(UserStore.class);
    private static final int MAX_ATTEMPTS = 10;

    private final ZkSession session;
    private final WatchedNode node;
    private final EventLoop loop;
    private final Randomness randomness;
    private final Consumer<StoredUsers> listener;
    /** The first is in progress. Changes queue because Kafka's clients do not retry a refusal. */
    private final Queue<Pending> waiting = new ArrayDeque<>();

    private volatile int unreadable;

    /**
     * How a request ended.
     *
     * @param error after REQUEST_TIMED_OUT the outcome is unknown; after any other error nothing has changed
     * @param results one for each change; empty if there is an error
     */
    public record Outcome(ErrorCode error, String message, List<UserChange.Result> results) {}

    private record Pending(List<UserChange> changes, boolean validateOnly, Consumer<Outcome> callback) {}

    /** @param listener gets all users after each change, and maybe in between */
    public UserStore(ZkSession session, EventLoop loop, Randomness randomness, Consumer<StoredUsers> listener) {
        this.session = session;
        this.node = new WatchedNode(session, loop, ZkPaths.USERS);
        this.loop = loop;
        this.randomness = randomness;
        this.listener = listener;
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        node.watch(read -> adopt(decode(read)));
    }

    /** How many users have no usable credential; 1 if the whole node is unreadable. */
    public int unreadable() {
        return unreadable;
    }

    /** Calls back once, when the changes are durable and the listener has them. */
    public void alter(List<UserChange> changes, Consumer<Outcome> callback) {
        alter(changes, false, callback);
    }

    /** The same, or only its outcome. */
    public void alter(List<UserChange> changes, boolean validateOnly, Consumer<Outcome> callback) {
        loop.execute(() -> {
            if (waiting.size() == MAX_WAITING) {
                callback.accept(new Outcome(ErrorCode.THROTTLED, "too many changes of users are waiting", List.of()));
                return;
            }
            waiting.add(new Pending(changes, validateOnly, callback));
            if (waiting.size() == 1) {
                attempt(1);
            }
        });
    }

    private void adopt(Decoded<StoredUsers> read) {
        StoredUsers users = read.toOptional().orElse(StoredUsers.NONE);
        int skipped = read.isOk() ? users.size() - users.list().size() : 1;
        if (!read.isOk()) {
            LOG.error("no SASL user can authenticate: {}", read.problem());
        } else if (skipped > 0 && skipped != unreadable) {
            LOG.error(
                    "{} users in {} cannot authenticate: this version cannot use their credentials",
                    skipped,
                    ZkPaths.USERS);
        }
        unreadable = skipped;
        listener.accept(users);
    }

    private void attempt(int number) {
        ClusterFormat.read(session, format -> {
            Optional<UserChange> tooNew = waiting.element().changes().stream()
                    .filter(change -> !change.set().isEmpty() && !change.user().isSimple())
                    .findFirst();
            if (format.isEmpty()) {
                refuse(ErrorCode.BROKER_NOT_AVAILABLE, "ZooKeeper does not respond");
            } else if (tooNew.isPresent() && format.get() < StorageFormat.LARGE_TOPICS) {
                refuse(
                        ErrorCode.FORMAT_TOO_OLD,
                        ClusterFormat.tooOld("the user " + tooNew.get().user(), format.get()));
            } else {
                readAndReplace(number);
            }
        });
    }

    private void readAndReplace(int number) {
        node.read(found -> {
            Decoded<StoredUsers> before = decode(found.value());
            if (!WatchedNode.isConclusive(found)) {
                refuse(ErrorCode.BROKER_NOT_AVAILABLE, "cannot read the users in ZooKeeper: " + found.kind());
            } else if (!before.isOk()) {
                refuse(ErrorCode.INVALID_CONFIG, before.problem());
            } else {
                replace(found.value(), before, number);
            }
        });
    }

    private void replace(@Nullable ZkNode old, Decoded<StoredUsers> before, int number) {
        StoredUsers.Changed after = before.orThrow().apply(waiting.element().changes(), randomness);
        String text = after.users().encode(before.carry());
        if (after.users().size() > Math.max(User.MAX_USERS, before.orThrow().size()) || !WatchedNode.fits(text)) {
            refuse(
                    ErrorCode.POLICY_VIOLATION,
                    "a cluster has at most " + User.MAX_USERS + " users, in " + WatchedNode.MAX_BYTES + " bytes");
            return;
        }
        if (waiting.element().validateOnly()) {
            finish(new Outcome(ErrorCode.NONE, "", after.results()));
            return;
        }
        node.replace(old, text, written -> {
            if (written == ZkResult.Kind.OK) {
                listener.accept(after.users());
                finish(new Outcome(ErrorCode.NONE, "", after.results()));
            } else if (WatchedNode.isConflict(written)) {
                retry(number);
            } else {
                refuse(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "ZooKeeper did not confirm the change (" + written + "); it may have been applied");
            }
        });
    }

    private void retry(int failed) {
        if (failed < MAX_ATTEMPTS) {
            attempt(failed + 1);
        } else {
            refuse(ErrorCode.THROTTLED, "other brokers keep changing the users; try again");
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

    private static Decoded<StoredUsers> decode(@Nullable ZkNode node) {
        return node == null
                ? new Decoded<>(ZkPaths.USERS, StoredUsers.NONE, ZkCodec.NOTHING_CARRIED, "")
                : StoredUsers.decode(node.data());
    }
}
