package io.tidemark.coordination.zookeeper;

import io.tidemark.wire.store.v1.GroupSettingsNode;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The content of {@link ZkPaths#CONFIG_GROUPS}. Immutable. Keys that this version does not know survive a change. */
public final class StoredGroupSettings {
    private final GroupSettingsNode node;

    private StoredGroupSettings(GroupSettingsNode node) {
        this.node = node;
    }

    /** @param found null if the node does not exist */
    public static Decoded<StoredGroupSettings> decode(@Nullable ZkNode found) {
        GroupSettingsNode.Builder node = GroupSettingsNode.newBuilder();
        return found == null
                ? Decoded.of(
                        ZkPaths.CONFIG_GROUPS,
                        new StoredGroupSettings(
                                node.setVersion(ZkMessages.VERSION).build()),
                        ZkCodec.NOTHING_CARRIED)
                : ZkCodec.decode(
                        ZkPaths.CONFIG_GROUPS, found.data(), node, read -> new StoredGroupSettings(read.build()));
    }

    /** The text of the node; {@code carry} is that of {@link #decode}. */
    public String encode(String carry) {
        return ZkJson.print(node, carry);
    }

    /** The number of groups. */
    public int size() {
        return node.getGroupsCount();
    }

    /** The overrides of each group that has any. */
    public Map<String, Map<String, String>> byGroup() {
        Map<String, Map<String, String>> all = new TreeMap<>();
        node.getGroupsMap().forEach((id, group) -> all.put(id, group.getConfigsMap()));
        return all;
    }

    /** The overrides of one group. */
    public Map<String, String> of(String group) {
        return node.getGroupsOrDefault(group, GroupSettingsNode.Group.getDefaultInstance())
                .getConfigsMap();
    }

    /** Replaces all overrides of a group. One without any takes no room. */
    public StoredGroupSettings with(String group, Map<String, String> overrides) {
        GroupSettingsNode.Builder next = node.toBuilder().removeGroups(group);
        if (!overrides.isEmpty()) {
            next.putGroups(
                    group,
                    GroupSettingsNode.Group.newBuilder()
                            .putAllConfigs(overrides)
                            .build());
        }
        return new StoredGroupSettings(next.build());
    }
}
