package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredAcls;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's ACLs in ZooKeeper, which every broker watches and any broker changes. State is confined to the loop, where all
 * callbacks run; methods may be called on any thread.
 *
 * <p>While ZooKeeper is away the last ACLs stand. If a node cannot be understood, no ACL allows anything, and none is changed;
 * for single entries see {@link StoredAcls}.
 */
public final class AclStore {
    private static final Logger LOG = LoggerFactory.getLogger(AclStore.class);
    private static final int MAX_LOGGED = 100;

    private final WatchedSet<Key, Boolean> set;
    private final Consumer<List<Acl>> listener;

    private volatile List<String> unreadable = List.of();

    /** What became of a change. */
    public sealed interface Outcome {
        /** @param effect the part that made a difference */
        record Done(AclChange effect) implements Outcome {}

        /** @param error THROTTLED: try again; REQUEST_TIMED_OUT: it may have been done */
        record Refused(ErrorCode error, String message) implements Outcome {}
    }

    /** The values of the set mean nothing. */
    private sealed interface Key {}

    private record Known(Acl acl) implements Key {}

    private record Unknown(String json) implements Key {}

    /**
     * @param loop need not be the session's, and should not if there are many ACLs
     * @param listener is told all ACLs after each change, and maybe in between
     */
    public AclStore(ZkSession session, EventLoop loop, Consumer<List<Acl>> listener) {
        this.listener = listener;
        this.set = new WatchedSet<>(session, loop, new Kind(), this::adopt);
    }

    /** How many ACLs a cluster of that storage format can have. */
    public static int limit(int format) {
        return new Kind().spec().limit(format);
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        set.start();
    }

    private void adopt(List<Map.Entry<Key, Boolean>> entries, String problem) {
        StoredAcls stored = stored(entries);
        List<String> skipped = problem.isEmpty() ? stored.unreadable() : List.of(problem);
        if (!skipped.isEmpty() && !skipped.equals(unreadable)) {
            LOG.error(
                    "this version cannot read these ACLs; they grant nothing and deny everything they might cover: {}",
                    skipped.stream().limit(MAX_LOGGED).toList());
        }
        unreadable = skipped;
        listener.accept(skipped.isEmpty() ? stored.readable() : stored.inForce());
    }

    /** How many entries cannot be read; 1 if a whole node cannot. */
    public int unreadable() {
        return unreadable.size();
    }

    /** Calls back once, when the change is durable and the listener knows it. */
    public void alter(AclChange change, boolean validateOnly, Consumer<Outcome> answer) {
        set.change(
                entries -> apply(change, entries),
                validateOnly,
                effect -> answer.accept(new Outcome.Done(effect)),
                (error, message) -> answer.accept(new Outcome.Refused(error, message)));
    }

    /** Looks only at the entries that the change names and at their twins. Returns its effect. */
    private static AclChange apply(AclChange change, SetDraft<Key, Boolean> entries) {
        List<Acl> before = Stream.concat(change.create().stream(), change.delete().stream())
                .flatMap(acl -> Stream.concat(Stream.of(acl), acl.twin().stream()))
                .filter(acl -> entries.get(new Known(acl)).isPresent())
                .toList();
        List<Acl> after = change.applyTo(before);
        Set<Acl> kept = new HashSet<>(after);
        before.stream().filter(acl -> !kept.contains(acl)).forEach(acl -> entries.remove(new Known(acl)));
        after.forEach(acl -> entries.put(new Known(acl), true));
        return change.effectOn(before);
    }

    private static StoredAcls stored(Collection<Map.Entry<Key, Boolean>> entries) {
        List<Acl> readable = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        for (Map.Entry<Key, Boolean> entry : entries) {
            if (entry.getKey() instanceof Known known) {
                readable.add(known.acl());
            } else if (entry.getKey() instanceof Unknown unknown) {
                unreadable.add(unknown.json());
            }
        }
        return new StoredAcls(readable, unreadable);
    }

    private static final class Kind implements SetKind<Key, Boolean> {
        private static final AclChange NO_CHANGE = new AclChange(List.of(), List.of());

        @Override
        public Spec spec() {
            return new Spec(ZkPaths.ACLS, "ACLs", 2_000, AclChange.MAX_ACLS);
        }

        @Override
        public Decoded<Map<Key, Boolean>> decode(String text) {
            return StoredAcls.decode(text).map(stored -> {
                Map<Key, Boolean> entries = new LinkedHashMap<>();
                // An older version may have added an entry beside its strict twin, which this drops.
                NO_CHANGE.applyTo(stored.readable()).forEach(acl -> entries.put(new Known(acl), true));
                stored.unreadable().forEach(json -> entries.put(new Unknown(json), true));
                return entries;
            });
        }

        @Override
        public String encode(Collection<Map.Entry<Key, Boolean>> entries, String carry, boolean inChunk) {
            return inChunk
                    ? stored(entries).encodeChunk(carry)
                    : stored(entries).encode(carry);
        }

        @Override
        public Optional<String> needsFormat3(Key key) {
            return key instanceof Known known && known.acl().needsFormat3()
                    ? Optional.of("the ACL " + known.acl())
                    : Optional.empty();
        }
    }
}
