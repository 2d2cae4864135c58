package io.tidemark.server.api;

import io.tidemark.coordination.broker.GroupSettingsStore;
import io.tidemark.groups.GroupSettings;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import io.tidemark.server.settings.GroupOverrides;
import io.tidemark.server.settings.LogLevels;
import io.tidemark.server.settings.SettingRefusal;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/** Shows and changes the settings of groups and this broker's log levels; each change goes to the audit log. */
public final class SettingsApi {
    private final int brokerId;
    private final Store store;
    private final GroupOverrides groups;
    private final LogLevels levels;

    /** {@link GroupSettingsStore#alter}, whose contract this is. */
    @FunctionalInterface
    public interface Store {
        void alter(GroupSettingsStore.Request request, Consumer<GroupSettingsStore.Outcome> callback);
    }

    public SettingsApi(int brokerId, Store store, GroupOverrides groups, LogLevels levels) {
        this.brokerId = brokerId;
        this.store = store;
        this.groups = groups;
        this.levels = levels;
    }

    /** Needs DESCRIBE_CONFIGS on the group, which need not exist. */
    public List<ConfigEntry> describeGroup(Caller caller, String group) throws NotAuthorizedException, SettingRefusal {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toGroup(Operation.DESCRIBE_CONFIGS, group)));
        checkId(group);
        return groups.describe(group);
    }

    /** The groups that have overrides. Needs DESCRIBE_CONFIGS on the cluster, and that or DESCRIBE on a group to learn its id. */
    public List<String> listGroups(Caller caller) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Operation.DESCRIBE_CONFIGS)));
        return groups.groups().stream()
                .filter(group -> caller.may(Access.toGroup(Operation.DESCRIBE_CONFIGS, group))
                        || caller.may(Access.toGroup(Operation.DESCRIBE, group)))
                .toList();
    }

    /** Needs ALTER_CONFIGS on the group, which need not exist. Unless it throws, {@code callback} is called once, on any thread. */
    public void alterGroup(
            Caller caller,
            String group,
            SettingsChange change,
            boolean validateOnly,
            Consumer<GroupSettingsStore.Outcome> callback)
            throws NotAuthorizedException, SettingRefusal {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toGroup(Operation.ALTER_CONFIGS, group)));
        Consumer<ErrorCode> audit = audit(caller, "AlterGroupSettings", "group:" + group, change, validateOnly);
        SettingsChange checked;
        try {
            checkId(group);
            checked = caller.isRestricted()
                    ? groups.toStore(group, change, caller.principal().name(), caller.host())
                    : groups.toStore(group, change, "", "");
        } catch (SettingRefusal e) {
            audit.accept(e.error());
            throw e;
        }
        store.alter(new GroupSettingsStore.Request(group, checked, groups::conflict, validateOnly), outcome -> {
            audit.accept(outcome.error());
            callback.accept(new GroupSettingsStore.Outcome(
                    outcome.error(), outcome.message(), GroupOverrides.visible(outcome.overrides())));
        });
    }

    /** Needs DESCRIBE_CONFIGS on the cluster. */
    public List<ConfigEntry> describeLoggers(Caller caller) throws NotAuthorizedException, SettingRefusal {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Operation.DESCRIBE_CONFIGS)));
        return levels.describe();
    }

    /** Needs ALTER_CONFIGS on the cluster. Returns all overridden levels. */
    public SortedMap<String, String> alterLoggers(Caller caller, SettingsChange change, boolean validateOnly)
            throws NotAuthorizedException, SettingRefusal {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Operation.ALTER_CONFIGS)));
        Consumer<ErrorCode> audit = audit(caller, "AlterLogLevels", "broker:" + brokerId, change, validateOnly);
        try {
            SortedMap<String, String> after = levels.alter(change, validateOnly);
            audit.accept(ErrorCode.NONE);
            return after;
        } catch (SettingRefusal e) {
            audit.accept(e.error());
            throw e;
        }
    }

    /** Records how the change has ended, unless it is a dry run. */
    private static Consumer<ErrorCode> audit(
            Caller caller, String action, String resource, SettingsChange change, boolean validateOnly) {
        return error -> {
            if (!validateOnly) {
                caller.audit()
                        .change(
                                action,
                                resource,
                                error,
                                Map.of("set", change.set(), "unset", List.copyOf(change.unset())));
            }
        };
    }

    private static void checkId(String group) throws SettingRefusal {
        if (group.isEmpty() || group.length() > GroupSettings.MAX_ID_LENGTH) {
            throw new SettingRefusal(
                    ErrorCode.INVALID_REQUEST, "a group id has 1 to " + GroupSettings.MAX_ID_LENGTH + " characters");
        }
    }
}
