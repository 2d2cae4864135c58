package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;

/** The leader that a client should try next (KIP-951). */
public record LeaderIdAndEpoch(int leaderId, int leaderEpoch) {
    void write(WireWriter out) {
        out.int32(leaderId).int32(leaderEpoch);
    }

    static LeaderIdAndEpoch read(WireReader in) {
        return new LeaderIdAndEpoch(in.int32(), in.int32());
    }
}
