package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.Randomness;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's SASL users in ZooKeeper, which every broker watches and any broker changes. State is confined to the loop, where
 * callbacks run; methods may be called on any thread.
 *
 * <p>While ZooKeeper is unreachable, the users that were last read stay valid. If a node is unreadable, nobody authenticates, and no user
 * is changed.
 */
public final class UserStore {
    private static final Logger LOG = LoggerFactory.getLogger(UserStore.class);
    private static final Optional<String> DECOY_KEY = Optional.empty();

    /** Holds the {@linkplain StoredUsers#split parts}. */
    private final WatchedSet<Optional<String>, StoredUsers> set;

    private final Randomness randomness;
    private final Consumer<StoredUsers> listener;

    private volatile int unreadable;

    /**
     * How a request ended.
     *
     * @param error after REQUEST_TIMED_OUT the outcome is unknown; after any other error nothing has changed
     * @param results one for each change; empty if there is an error
     */
    public record Outcome(ErrorCode error, String message, List<UserChange.Result> results) {}

    /**
     * @param loop need not be the session's, and should not if there are many users
     * @param listener gets all users after each change, and maybe in between
     */
    public UserStore(ZkSession session, EventLoop loop, Randomness randomness, Consumer<StoredUsers> listener) {
        this.randomness = randomness;
        this.listener = listener;
        this.set = new WatchedSet<>(session, loop, new Kind(), this::adopt);
    }

    /** How many users a cluster of that storage format can have. */
    public static int limit(int format) {
        return new Kind().spec().limit(format);
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        set.start();
    }

    /** How many users have no usable credential; 1 if a whole node is unreadable. */
    public int unreadable() {
        return unreadable;
    }

    /** Calls back once, when the changes are durable and the listener has them. */
    public void alter(List<UserChange> changes, Consumer<Outcome> callback) {
        alter(changes, false, callback);
    }

    /** The same, or only its outcome. */
    public void alter(List<UserChange> changes, boolean validateOnly, Consumer<Outcome> callback) {
        set.change(
                parts -> apply(changes, parts),
                validateOnly,
                results -> callback.accept(new Outcome(ErrorCode.NONE, "", results)),
                (error, message) -> callback.accept(new Outcome(error, message, List.of())));
    }

    private void adopt(List<Map.Entry<Optional<String>, StoredUsers>> parts, String problem) {
        StoredUsers users = join(parts);
        // Each part remembers its list, so only new users are examined.
        int usable =
                parts.stream().mapToInt(part -> part.getValue().list().size()).sum();
        int skipped = problem.isEmpty() ? users.size() - usable : 1;
        if (!problem.isEmpty()) {
            LOG.error("no SASL user can authenticate: {}", problem);
        } else if (skipped > 0 && skipped != unreadable) {
            LOG.error(
                    "{} users in {} cannot authenticate: this version cannot use their credentials",
                    skipped,
                    ZkPaths.USERS);
        }
        unreadable = skipped;
        listener.accept(users);
    }

    /** Looks only at the users that the changes name. */
    private List<UserChange.Result> apply(List<UserChange> changes, SetDraft<Optional<String>, StoredUsers> draft) {
        List<Optional<String>> keys = Stream.concat(
                        Stream.of(DECOY_KEY),
                        changes.stream().map(change -> Optional.of(change.user().name())))
                .toList();
        StoredUsers before = StoredUsers.join(
                keys.stream().flatMap(key -> draft.get(key).stream()).toList());
        StoredUsers.Changed changed = before.apply(changes, randomness);
        keys.forEach(draft::remove);
        changed.users().split().forEach(draft::put);
        return changed.results();
    }

    private static StoredUsers join(Collection<Map.Entry<Optional<String>, StoredUsers>> parts) {
        return StoredUsers.join(parts.stream().map(Map.Entry::getValue).toList());
    }

    private static final class Kind implements SetKind<Optional<String>, StoredUsers> {
        @Override
        public Spec spec() {
            return new Spec(ZkPaths.USERS, "users", 1_000, User.MAX_USERS);
        }

        @Override
        public Decoded<Map<Optional<String>, StoredUsers>> decode(String text) {
            return StoredUsers.decode(text).map(StoredUsers::split);
        }

        @Override
        public String encode(
                Collection<Map.Entry<Optional<String>, StoredUsers>> parts, String carry, boolean inChunk) {
            return join(parts).encode(carry);
        }

        @Override
        public Optional<String> needsFormat3(Optional<String> name) {
            return name.map(Principal::new).filter(user -> !user.isSimple()).map(user -> "the user name " + user);
        }

        @Override
        public boolean counts(Optional<String> key) {
            return !key.equals(DECOY_KEY);
        }
    }
}
