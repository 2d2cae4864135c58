package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.messages.CreatePartitionsMessages;
import io.tidemark.kafka.wire.messages.CreateTopicsMessages;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages;

/** How {@code controller_mutation_rate} is enforced (KIP-599): newer requests are refused while it is in debt, and older ones wait. */
public final class PartitionQuota {
    private PartitionQuota() {}

    /** Whether the client of this request knows THROTTLING_QUOTA_EXCEEDED. */
    public static boolean canRefuse(int apiKey, int version) {
        return (apiKey == CreateTopicsMessages.API.key() && version >= 6)
                || (apiKey == CreatePartitionsMessages.API.key() && version >= 3)
                || (apiKey == DeleteTopicsMessages.API.key() && version >= 5);
    }
}
