package io.tidemark.groups;

import io.tidemark.groups.Response.Failed;

/** Ends a request with an error. Thrown before the request has written anything. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    final GroupError error;
    private final String reason;

    /** The reason must not quote the client's text, because it may be logged. */
    Refusal(GroupError error, String reason) {
        super(reason, null, false, false);
        this.error = error;
        this.reason = reason;
    }

    static void unless(boolean condition, GroupError error, String reason) {
        if (!condition) {
            throw new Refusal(error, reason);
        }
    }

    static Refusal unknownMember() {
        return new Refusal(GroupError.UNKNOWN_MEMBER_ID, "the group has no such member");
    }

    static Refusal fencedInstance() {
        return new Refusal(GroupError.FENCED_INSTANCE_ID, "another member has joined with this instance id");
    }

    Failed response() {
        return new Failed(error, reason);
    }
}
