package io.tidemark.client.reassign;

/** What the moves of a plan bring to one broker. */
record Incoming(int replicas, long bytes) {
    static final Incoming NOTHING = new Incoming(0, 0);

    /** With another replica of that size. */
    Incoming with(long sizeBytes) {
        return new Incoming(replicas + 1, bytes + sizeBytes);
    }

    /** Without one of its replicas, which has that size. */
    Incoming without(long sizeBytes) {
        return new Incoming(replicas - 1, bytes - sizeBytes);
    }
}
