package io.tidemark.model;

/** The storage formats of a cluster. A broker that does not support the cluster's format cannot join it, and the format never falls. */
public final class StorageFormat {
    /** That of the first release, and of whatever names no format. */
    public static final int FIRST = 1;

    /** Logs may hold transactions. */
    public static final int TRANSACTIONS = 2;

    /** ZooKeeper may hold topics that do not fit one request. Whatever else the second release cannot read waits for this format too. */
    public static final int LARGE_TOPICS = 3;

    /** Topics may be tiered: an older broker would take its local start for the log start. */
    public static final int TIERING = LARGE_TOPICS;

    /** Topics may be mirrors, or read-only: an older broker would take writes. */
    public static final int MIRRORS = LARGE_TOPICS;

    /** Groups may be queues: an older coordinator cannot load their records. */
    public static final int QUEUES = 4;

    /** A group may have members of both protocols: an older coordinator would drop what is stored of the classic ones. */
    public static final int MIXED_GROUPS = QUEUES;

    /** The highest that this build supports; new clusters begin with it. */
    public static final int LATEST = QUEUES;

    private StorageFormat() {}

    /** The format that a field of a message names; an older writer leaves it at 0. */
    public static int orFirst(int field) {
        return Math.max(field, FIRST);
    }

    /**
     * The result of raising the format.
     *
     * @param after equals {@code before} if there was nothing to do
     */
    public record Upgrade(int before, int after) {}
}
