package io.tidemark.coordination.broker;

import io.tidemark.coordination.zookeeper.Decoded;
import io.tidemark.coordination.zookeeper.StoredGroupSettings;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import io.tidemark.runtime.EventLoop;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The setting overrides of all groups in ZooKeeper, which every broker watches and any broker changes. State is confined to the loop,
 * where callbacks run; methods may be called on any thread.
 *
 * <p>While ZooKeeper is unreachable or a node unreadable, what was last read stays in force. An unreadable node is not overwritten.
 */
public final class GroupSettingsStore {
    static final int MAX_GROUPS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(GroupSettingsStore.class);

    private final WatchedSet<String, Map<String, String>> set;
    private final Consumer<Map<String, Map<String, String>>> listener;
    private Map<String, Map<String, String>> lastRead = new TreeMap<>();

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

    /** @param listener gets the overrides by group after the first read, after each change, and maybe in between */
    public GroupSettingsStore(ZkSession session, EventLoop loop, Consumer<Map<String, Map<String, String>>> listener) {
        this.listener = listener;
        this.set = new WatchedSet<>(session, loop, new Kind(), this::adopt);
    }

    /** Reads and watches, until the session is closed. */
    public void start() {
        set.start();
    }

    /** 1 if a node is unreadable, else 0. */
    public int unreadable() {
        return unreadable;
    }

    /** Calls back once, when the change is durable and the listener has it. */
    public void alter(Request request, Consumer<Outcome> callback) {
        set.change(
                byGroup -> apply(request, byGroup),
                request.validateOnly(),
                callback,
                (error, message) -> callback.accept(new Outcome(error, message, new TreeMap<>())));
    }

    private Outcome apply(Request request, SetDraft<String, Map<String, String>> byGroup) {
        Map<String, String> after =
                request.change().appliedTo(byGroup.get(request.group()).orElseGet(TreeMap::new));
        Optional<String> objection = request.objection().apply(after);
        if (objection.isPresent()) {
            return new Outcome(ErrorCode.INVALID_CONFIG, objection.get(), new TreeMap<>());
        }
        if (after.isEmpty()) {
            byGroup.remove(request.group());
        } else {
            byGroup.put(request.group(), after);
            makeRoom(byGroup, request.group());
        }
        return new Outcome(ErrorCode.NONE, "", after);
    }

    /** An empty value only says that a setting was removed on purpose. Groups that have nothing else must not keep others out. */
    private void makeRoom(SetDraft<String, Map<String, String>> byGroup, String added) {
        if (byGroup.countBefore() >= MAX_GROUPS && byGroup.countAfter(group -> true) > MAX_GROUPS) {
            lastRead.keySet().stream()
                    .filter(group -> !group.equals(added))
                    .filter(group -> byGroup.get(group)
                            .filter(overrides -> overrides.values().stream().allMatch(String::isEmpty))
                            .isPresent())
                    .findFirst()
                    .ifPresent(byGroup::remove);
        }
    }

    private static Map<String, Map<String, String>> byGroup(
            Collection<Map.Entry<String, Map<String, String>>> entries) {
        Map<String, Map<String, String>> byGroup = new TreeMap<>();
        entries.forEach(entry -> byGroup.put(entry.getKey(), entry.getValue()));
        return byGroup;
    }

    private void adopt(List<Map.Entry<String, Map<String, String>>> entries, String problem) {
        if (problem.isEmpty()) {
            lastRead = byGroup(entries);
        } else {
            LOG.error("cannot read the settings of groups: {}", problem);
        }
        unreadable = problem.isEmpty() ? 0 : 1;
        listener.accept(lastRead);
    }

    private static final class Kind implements SetKind<String, Map<String, String>> {
        @Override
        public Spec spec() {
            return new Spec(ZkPaths.CONFIG_GROUPS, "groups with settings", MAX_GROUPS, MAX_GROUPS);
        }

        @Override
        public Decoded<Map<String, Map<String, String>>> decode(String text) {
            return StoredGroupSettings.decode(text);
        }

        @Override
        public String encode(
                Collection<Map.Entry<String, Map<String, String>>> entries, String carry, boolean inChunk) {
            return StoredGroupSettings.encode(byGroup(entries), carry);
        }

        /** Older brokers would ignore the overrides, so a group's sessions would change with its coordinator. */
        @Override
        public Optional<String> needsFormat3(String group) {
            return Optional.of("the settings of a group");
        }
    }
}
