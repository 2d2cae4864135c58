package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Reads the metadata that a classic consumer sends in JoinGroup: Kafka's ConsumerProtocolSubscription. */
public final class ConsumerSubscription {
    /** The protocol type of the groups whose members send such metadata. */
    public static final String PROTOCOL_TYPE = "consumer";

    private ConsumerSubscription() {}

    /**
     * Returns the subscribed topics, in time and memory linear in the size of the metadata. Every version starts with
     * them, so the rest is not read and future versions work too.
     *
     * @return empty if the metadata is malformed or names more than {@link WireReader#MAX_ELEMENTS} topics; the member
     *     may then be subscribed to any topic
     */
    public static Optional<List<String>> topics(ByteBuffer metadata) {
        WireReader in = new WireReader(metadata.slice(), 0, false);
        try {
            int version = in.int16();
            return version < 0 ? Optional.empty() : Optional.of(in.array(WireReader::string));
        } catch (MalformedRequestException e) {
            return Optional.empty();
        }
    }
}
