package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class BatchSizeLimitTest {
    @Test
    void shouldRefuseANewValueAboveTheLimitAndStillParseAStoredOne() {
        Map<String, String> stored = Map.of("max.message.bytes", "100000000");

        assertThat(BatchSizeLimit.refusal(stored))
                .hasValueSatisfying(why -> assertThat(why).contains("66060288"));
        assertThat(TopicConfig.parse(stored)).isInstanceOf(ConfigOutcome.Valid.class);
        assertThat(BatchSizeLimit.refusal(Map.of("max.message.bytes", " 66060288 ")))
                .isEmpty();
        assertThat(BatchSizeLimit.refusal(Map.of("retention.bytes", "100000000")))
                .isEmpty();
    }
}
