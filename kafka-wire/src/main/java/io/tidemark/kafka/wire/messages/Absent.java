package io.tidemark.kafka.wire.messages;

import java.util.UUID;

/** The values that Kafka's protocol uses for "none". */
public final class Absent {
    public static final UUID TOPIC_ID = new UUID(0, 0);

    /** For a client that did not ask which operations it is authorised for. */
    public static final int AUTHORIZED_OPERATIONS = Integer.MIN_VALUE;

    private Absent() {}
}
