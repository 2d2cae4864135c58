package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** The address of a leader that a Produce or Fetch response names (KIP-951). */
public record NodeEndpoint(
        int nodeId, String host, int port, @Nullable String rack) {
    void write(WireWriter out) {
        out.int32(nodeId).string(host).int32(port).nullableString(rack);
    }
}
