package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredAcls;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.AclCopy;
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
import java.util.function.Function;
import java.util.function.Predicate;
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
    private static final String NO_LINK = "";

    private final WatchedSet<Key, String> set;
    private final Consumer<List<Acl>> listener;

    private volatile List<String> unreadable = List.of();
    private volatile Optional<StoredAcls> content = Optional.empty();

    /** What became of a change. */
    public sealed interface Outcome {
        /** @param effect the part that made a difference */
        record Done(AclChange effect) implements Outcome {}

        /** @param error THROTTLED: try again; REQUEST_TIMED_OUT: it may have been done */
        record Refused(ErrorCode error, String message) implements Outcome {}
    }

    /** Its value in the set is the name of the link that has copied the entry. */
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

    private void adopt(List<Map.Entry<Key, String>> entries, String problem) {
        StoredAcls stored = stored(entries);
        List<String> skipped = problem.isEmpty() ? stored.unreadable() : List.of(problem);
        if (!skipped.isEmpty() && !skipped.equals(unreadable)) {
            LOG.error(
                    "this version cannot read these ACLs; they grant nothing and deny everything they might cover: {}",
                    skipped.stream().limit(MAX_LOGGED).toList());
        }
        unreadable = skipped;
        content = problem.isEmpty() ? Optional.of(stored) : Optional.empty();
        listener.accept(skipped.isEmpty() ? stored.readable() : stored.inForce());
    }

    /** Empty until the ACLs are read, and while a node is damaged. */
    public Optional<StoredAcls> content() {
        return content;
    }

    /** How many entries cannot be read; 1 if a whole node cannot. */
    public int unreadable() {
        return unreadable.size();
    }

    /** Calls back once, when the change is durable and the listener knows it. */
    public void alter(AclChange change, boolean validateOnly, Consumer<Outcome> answer) {
        change(entries -> apply(change, entries), validateOnly, answer);
    }

    /** As {@link #alter}, for a link. Links need storage format 3, below which their names would not be stored. */
    public void copy(AclCopy copy, Consumer<Outcome> answer) {
        change(entries -> apply(copy, entries), false, answer);
    }

    private void change(
            Function<SetDraft<Key, String>, AclChange> edit, boolean validateOnly, Consumer<Outcome> answer) {
        set.change(
                edit,
                validateOnly,
                effect -> answer.accept(new Outcome.Done(effect)),
                (error, message) -> answer.accept(new Outcome.Refused(error, message)));
    }

    /** Looks only at the entries that the change names and at their twins. Returns its effect. An entry that it creates is no link's any more. */
    private static AclChange apply(AclChange change, SetDraft<Key, String> entries) {
        List<Acl> before = Stream.concat(change.create().stream(), change.delete().stream())
                .flatMap(acl -> Stream.concat(Stream.of(acl), acl.twin().stream()))
                .filter(acl -> entries.get(new Known(acl)).isPresent())
                .toList();
        List<Acl> after = change.applyTo(before);
        Set<Acl> kept = new HashSet<>(after);
        before.stream().filter(acl -> !kept.contains(acl)).forEach(acl -> entries.remove(new Known(acl)));
        change.create().stream().filter(kept::contains).forEach(acl -> entries.put(new Known(acl), NO_LINK));
        return change.effectOn(before);
    }

    private static AclChange apply(AclCopy copy, SetDraft<Key, String> entries) {
        Predicate<Acl> isPresent = acl -> entries.get(new Known(acl)).isPresent();
        Predicate<Acl> isCopied = acl -> entries.get(new Known(acl)).equals(Optional.of(copy.link()));
        List<Acl> added = copy.add().stream()
                .filter(acl ->
                        !isPresent.test(acl) && acl.twin().filter(isPresent).isEmpty())
                .toList();
        List<Acl> revoked = copy.revoke().stream().filter(isCopied).toList();
        copy.release().stream().filter(isCopied).forEach(acl -> entries.put(new Known(acl), NO_LINK));
        revoked.forEach(acl -> entries.remove(new Known(acl)));
        added.forEach(acl -> entries.put(new Known(acl), copy.link()));
        return new AclChange(added, revoked);
    }

    private static StoredAcls stored(Collection<Map.Entry<Key, String>> entries) {
        List<Acl> readable = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        Map<Acl, String> links = new LinkedHashMap<>();
        for (Map.Entry<Key, String> entry : entries) {
            if (entry.getKey() instanceof Known known) {
                readable.add(known.acl());
                if (!entry.getValue().equals(NO_LINK)) {
                    links.put(known.acl(), entry.getValue());
                }
            } else if (entry.getKey() instanceof Unknown unknown) {
                unreadable.add(unknown.json());
            }
        }
        return new StoredAcls(readable, unreadable, links);
    }

    private static final class Kind implements SetKind<Key, String> {
        private static final AclChange NO_CHANGE = new AclChange(List.of(), List.of());

        @Override
        public Spec spec() {
            return new Spec(ZkPaths.ACLS, "ACLs", 2_000, AclChange.MAX_ACLS);
        }

        @Override
        public Decoded<Map<Key, String>> decode(String text) {
            return StoredAcls.decode(text).map(stored -> {
                Map<Key, String> entries = new LinkedHashMap<>();
                // An older version may have added an entry beside its strict twin, which this drops.
                NO_CHANGE
                        .applyTo(stored.readable())
                        .forEach(acl ->
                                entries.put(new Known(acl), stored.links().getOrDefault(acl, NO_LINK)));
                stored.unreadable().forEach(json -> entries.put(new Unknown(json), NO_LINK));
                return entries;
            });
        }

        @Override
        public String encode(Collection<Map.Entry<Key, String>> entries, String carry, boolean inChunk) {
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
