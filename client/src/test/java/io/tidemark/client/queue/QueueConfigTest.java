package io.tidemark.client.queue;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.Endpoint;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueueConfigTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "emails,sms", "emails.*"})
    void shouldRefuseATopicThatCanNeverExist(String topic) {
        assertThatThrownBy(() -> QueueConfig.of(List.of(new Endpoint("broker", 1)), "q", List.of("jobs", topic)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + topic + "\"");
    }
}
