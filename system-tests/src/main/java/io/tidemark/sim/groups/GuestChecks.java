package io.tidemark.sim.groups;

import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.ConsumerHead;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Response.Synced;

/** Checks G7 for each committed record of a classic member: a conversion or a join takes nothing from it that it may still read. */
final class GuestChecks {
    private GuestChecks() {}

    static boolean keepsOwner(GroupImage before, GroupRecord record) {
        Value old = before.values().get(record.key());
        if (record.value() instanceof ClassicMember member && old instanceof ConsumerMember guest) {
            return guest.isGuest() && guest.ownership().epoch() == before.epoch() && held(member) == held(guest);
        }
        if (!(record.value() instanceof ConsumerMember guest) || !guest.isGuest()) {
            return true;
        }
        if (old instanceof ClassicMember member) {
            int ofOthers = before.values().entrySet().stream()
                    .filter(each -> !each.getKey().equals(record.key()))
                    .mapToInt(each -> held(each.getValue()) | claimed(each.getValue()))
                    .reduce(0, (some, more) -> some | more);
            return assigned(guest) == held(member) && holds(guest, claimed(member) & ~ofOthers);
        }
        if (old instanceof ConsumerMember earlier) {
            // A guest claims by name, which means nothing while the coordinator has no such topic.
            boolean hasTopic = before.head() instanceof ConsumerHead head && head.topicsHash() != 0;
            return earlier.ownership().epoch() == guest.ownership().epoch()
                    ? assigned(earlier) == assigned(guest) && held(earlier) == held(guest)
                    : !hasTopic || holds(guest, held(earlier) & claimed(guest));
        }
        return true;
    }

    /** Whether the image has the sender of the sync as a guest with this assignment. */
    static boolean justifies(GroupImage image, Sync sync, Synced synced) {
        ConsumerMember guest = image.all(ConsumerMember.class).get(sync.member().memberId());
        return guest != null
                && guest.ownership().epoch() == sync.generation()
                && assigned(guest) == ClassicBytes.assigned(synced.assignment());
    }

    private static boolean holds(ConsumerMember guest, int partitions) {
        return (partitions & ~held(guest)) == 0;
    }

    private static int assigned(ConsumerMember member) {
        return ClassicBytes.bits(member.ownership().assigned().keySet().stream());
    }

    private static int held(Value value) {
        if (value instanceof ClassicMember member) {
            return ClassicBytes.assigned(member.assignment());
        }
        return value instanceof ConsumerMember member ? ClassicBytes.bits(GroupImage.held(member)) : 0;
    }

    /** What its last join owned. */
    private static int claimed(Value value) {
        if (value instanceof ConsumerMember member && member.guest() != null) {
            return ClassicBytes.owned(member.guest().protocols().getFirst().metadata());
        }
        return value instanceof ClassicMember member
                ? ClassicBytes.owned(member.protocols().getFirst().metadata())
                : 0;
    }
}
