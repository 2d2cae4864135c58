package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.mapping.StateMapper;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class AddedSettingsTest {
    @Test
    void shouldPushAKeyWhereTheFirstReleaseDoesNotRead() {
        Map<String, String> configs = Map.of("cleanup.policy", "compact", "message.timestamp.before.max.ms", "5");
        TopicState topic = new TopicState("t", new TopicId(1, 1), new TreeMap<>(configs), new TreeMap<>());
        ClusterUpdate update = new ClusterUpdate(true, new TreeMap<>(), 1, List.of(topic), List.of());

        var wire = StateMapper.toWire(update);

        assertThat(wire.getTopics(0).getConfigsMap()).containsOnlyKeys("cleanup.policy");
        assertThat(StateMapper.fromWire(wire)).isEqualTo(update);
    }
}
