package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredQuota;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.runtime.EventLoop;
import io.tidemark.text.internal.Escapes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's quotas in ZooKeeper, which every broker watches and any broker changes. State is confined to the loop, where callbacks
 * run; methods may be called on any thread.
 *
 * <p>While ZooKeeper is unreachable, the quotas that were last read hold. If a node is unreadable, no quota holds and none is changed;
 * for single entries see {@link StoredQuota}.
 */
public final class QuotaStore {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaStore.class);

    private final WatchedSet<String, StoredQuota> set;
    private final Consumer<List<ClientQuota>> listener;
    private volatile List<String> unreadable = List.of();

    /**
     * How a request ended.
     *
     * @param error after REQUEST_TIMED_OUT the outcome is unknown; after any other error nothing has changed
     * @param before for each change, what its entity had before it; empty if there is an error
     */
    public record Outcome(ErrorCode error, String message, List<ClientQuota> before) {}

    /**
     * @param loop need not be the session's, and should not if there are many quotas
     * @param listener gets all quotas, in {@link QuotaEntity#ORDER}, after each change and maybe in between
     */
    public QuotaStore(ZkSession session, EventLoop loop, Consumer<List<ClientQuota>> listener) {
        this.listener = listener;
        this.set = new WatchedSet<>(session, loop, new Kind(), this::adopt);
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        set.start();
    }

    /** How many entries cannot be read, wholly or in part; 1 if a whole node cannot. */
    public int unreadable() {
        return unreadable.size();
    }

    /** Applies all changes, in order, or none. Calls back once, when they are durable and the listener has them. */
    public void alter(List<QuotaChange> changes, boolean validateOnly, Consumer<Outcome> callback) {
        set.change(
                entries -> {
                    List<ClientQuota> before = new ArrayList<>();
                    changes.forEach(change -> before.add(apply(change, entries)));
                    return before;
                },
                validateOnly,
                before -> callback.accept(new Outcome(ErrorCode.NONE, "", before)),
                (error, message) -> callback.accept(new Outcome(error, message, List.of())));
    }

    /** Returns what the entity had before. */
    private static ClientQuota apply(QuotaChange change, SetDraft<String, StoredQuota> entries) {
        String key = change.entity().toString();
        Optional<StoredQuota> old = entries.get(key);
        StoredQuota.apply(change, old).ifPresentOrElse(entry -> entries.put(key, entry), () -> entries.remove(key));
        return old.map(StoredQuota::quota).orElse(new ClientQuota(change.entity(), Collections.emptyMap()));
    }

    private static List<StoredQuota> values(Collection<Map.Entry<String, StoredQuota>> entries) {
        return entries.stream().map(Map.Entry::getValue).toList();
    }

    private void adopt(List<Map.Entry<String, StoredQuota>> entries, String problem) {
        List<ClientQuota> quotas = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (StoredQuota entry : values(entries)) {
            ClientQuota quota = entry.quota();
            if (quota != null && !quota.values().isEmpty()) {
                quotas.add(quota);
            }
            if (!entry.isUnderstood()) {
                skipped.add(entry.json());
            }
        }
        if (!problem.isEmpty()) {
            LOG.error("no quota is in force: {}", problem);
            skipped.add(problem);
        } else if (!skipped.isEmpty() && !skipped.equals(unreadable)) {
            LOG.error(
                    "this version cannot fully read {} entries in {}; what it cannot read throttles nobody. The first is {}",
                    skipped.size(),
                    ZkPaths.QUOTAS,
                    Escapes.masked(skipped.getFirst(), 500));
        }
        unreadable = skipped;
        quotas.sort(Comparator.comparing(ClientQuota::entity, QuotaEntity.ORDER));
        listener.accept(List.copyOf(quotas));
    }

    private static final class Kind implements SetKind<String, StoredQuota> {
        @Override
        public Spec spec() {
            return new Spec(ZkPaths.QUOTAS, "entries of quotas", 5_000, 50_000);
        }

        @Override
        public Decoded<Map<String, StoredQuota>> decode(String text) {
            return StoredQuota.decode(text);
        }

        @Override
        public String encode(Collection<Map.Entry<String, StoredQuota>> entries, String carry, boolean inChunk) {
            return StoredQuota.encode(values(entries), carry);
        }

        /** Releases below that format do not read quotas at all. */
        @Override
        public Optional<String> needsFormat3(String key) {
            return Optional.empty();
        }
    }
}
