package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tidemark.client.typed.Serdes;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

final class ClientBuilderTest {
    @Test
    void shouldTakeDefaultsAndValuesThatAreNotText() {
        Properties defaults = new Properties();
        defaults.setProperty("linger.ms", "7000");
        defaults.setProperty("acks", "overridden");
        Properties properties = new Properties(defaults);
        properties.put("acks", 1);
        properties.put("bootstrap.servers", List.of("127.0.0.1:1", "127.0.0.1:2"));
        properties.put("delivery.timeout.ms", Duration.ofSeconds(7));
        ClientBuilder builder = Tidemark.builder().properties(properties);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.producer(Serdes.bytes(), Serdes.bytes()))
                .withMessage("delivery.timeout.ms must be more than linger.ms");
    }

    @Test
    void shouldNeedBrokers() {
        assertThatIllegalArgumentException()
                .isThrownBy(Tidemark.builder()::admin)
                .withMessage("bootstrap.servers is not set");
    }
}
