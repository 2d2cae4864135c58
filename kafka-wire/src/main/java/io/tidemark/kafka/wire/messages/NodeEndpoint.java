package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** The address of a leader that a Produce or Fetch response names (KIP-951). */
public record NodeEndpoint(
        int nodeId, String host, int port, @Nullable String rack) {
    void write(WireWriter out) {
        out.int32(nodeId).string(host).int32(port).nullableString(rack);
    }

    static NodeEndpoint read(WireReader in) {
        return new NodeEndpoint(in.int32(), in.string(), in.int32(), in.nullableString());
    }
}
