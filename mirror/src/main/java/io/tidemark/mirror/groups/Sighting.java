package io.tidemark.mirror.groups;

import java.util.Optional;

/**
 * One look at a group that is to move. Its members were asked for before its offsets.
 *
 * @param plan empty if the group has members, and the offsets were not asked for
 */
record Sighting(boolean hasMembers, Optional<CopyPlan> plan) {
    /** Why the group cannot move now. */
    Optional<String> obstacle() {
        return hasMembers ? Optional.of("it still has members at the source") : plan.flatMap(CopyPlan::obstacle);
    }
}
