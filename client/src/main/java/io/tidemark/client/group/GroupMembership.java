package io.tidemark.client.group;

/**
 * Who commits offsets in a transaction. The group refuses them unless the member has held their partitions since that epoch, which
 * fences a consumer whose partitions have a new owner.
 *
 * @param instanceId of a static member; otherwise empty
 */
public record GroupMembership(String group, String memberId, int epoch, String instanceId) {
    /** For a reader that assigns its partitions by hand. Its offsets are refused while the group has members. */
    public static GroupMembership withoutMember(String group) {
        return new GroupMembership(group, "", -1, "");
    }
}
