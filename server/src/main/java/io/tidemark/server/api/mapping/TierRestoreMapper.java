package io.tidemark.server.api.mapping;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.TierRestore;
import io.tidemark.model.TopicId;
import io.tidemark.wire.v1.RestoreTierRequest;
import io.tidemark.wire.v1.RestoreTierResponse;
import java.util.TreeMap;

/** The messages of a restore from the bucket, and the controller's values. */
public final class TierRestoreMapper {
    private TierRestoreMapper() {}

    /** @throws IllegalArgumentException if the topic id is malformed */
    public static TierRestore fromWire(RestoreTierRequest wire) {
        return new TierRestore(
                wire.getName(),
                TopicId.parse(wire.getTopicId()),
                wire.getPartitions(),
                wire.getReplicationFactor(),
                new TreeMap<>(wire.getStoredConfigsMap()),
                new TreeMap<>(wire.getConfigsMap()),
                // The controller's floor from its clock is above the producer ids of any earlier cluster.
                new TierRestore.Highest(wire.getGeneration(), wire.getLeaderEpoch(), -1),
                wire.getReattach());
    }

    public static RestoreTierResponse toWire(Answer.TierRestored restored) {
        return RestoreTierResponse.newBuilder()
                .setChanged(restored.changed())
                .setGeneration(restored.generation())
                .putAllConfigs(restored.configs())
                .build();
    }
}
