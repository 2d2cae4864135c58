package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.util.List;

/** The partitions of one topic in what a classic consumer gets from SyncGroup: Kafka's ConsumerProtocolAssignment. */
public record ConsumerAssignment(String topic, List<Integer> partitions) {
    /** Reads the start that all versions share. Returns nothing if the bytes are empty or malformed. */
    public static List<ConsumerAssignment> read(ByteBuffer assignment) {
        WireReader in = new WireReader(assignment.slice(), 0, false);
        try {
            return in.int16() < 0
                    ? List.of()
                    : in.array(topic -> new ConsumerAssignment(topic.string(), topic.array(WireReader::int32)));
        } catch (MalformedRequestException e) {
            return List.of();
        }
    }
}
