package io.tidemark.coordination.zookeeper;

import io.tidemark.wire.store.v1.GroupSettingsNode;
import java.util.Map;
import java.util.TreeMap;

/** The text of a chunk of {@link ZkPaths#CONFIG_GROUPS}: overrides by group id, with the keys that this version does not know. */
public final class StoredGroupSettings {
    private StoredGroupSettings() {}

    public static Decoded<Map<String, Map<String, String>>> decode(String text) {
        return ZkCodec.decode(ZkPaths.CONFIG_GROUPS, text, GroupSettingsNode.newBuilder(), node -> {
            Map<String, Map<String, String>> byGroup = new TreeMap<>();
            node.getGroupsMap().forEach((id, group) -> byGroup.put(id, group.getConfigsMap()));
            return byGroup;
        });
    }

    /** @param carry that of {@link #decode} */
    public static String encode(Map<String, Map<String, String>> byGroup, String carry) {
        GroupSettingsNode.Builder node = GroupSettingsNode.newBuilder().setVersion(ZkMessages.VERSION);
        byGroup.forEach((id, overrides) -> node.putGroups(
                id,
                GroupSettingsNode.Group.newBuilder().putAllConfigs(overrides).build()));
        return ZkJson.print(node.build(), carry);
    }
}
