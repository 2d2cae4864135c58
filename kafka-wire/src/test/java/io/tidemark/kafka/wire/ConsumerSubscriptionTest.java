package io.tidemark.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConsumerSubscriptionTest {
    private static final List<String> TOPICS = List.of("orders", "payments.eu");

    @Test
    void shouldReadEveryVersionThatKafkaWrites() {
        for (int version = 0; version <= ConsumerProtocolSubscription.HIGHEST_SUPPORTED_VERSION; version++) {
            ByteBuffer metadata = metadata(version, TOPICS);

            assertThat(ConsumerSubscription.topics(metadata)).contains(TOPICS);
            assertThat(metadata.position()).isZero();
            assertThat(ConsumerSubscription.topics(metadata(version, List.of())))
                    .contains(List.of());
        }
    }

    @Test
    void shouldReadAFutureVersion() {
        assertThat(ConsumerSubscription.topics(metadata(3, TOPICS).putShort(0, (short) 99)))
                .contains(TOPICS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00",
                "0000",
                "ffff00000000",
                "0000ffffffff",
                "00007fffffff",
                "000000000001ffff",
                "000000000001000261"
            })
    void shouldReturnNothingForMalformedMetadata(String hex) {
        assertThat(ConsumerSubscription.topics(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                .isEmpty();
    }

    @Test
    void shouldLimitTheNumberOfTopics() {
        assertThat(ConsumerSubscription.topics(metadata(0, Collections.nCopies(WireReader.MAX_ELEMENTS + 1, "t"))))
                .isEmpty();
    }

    private static ByteBuffer metadata(int version, List<String> topics) {
        ConsumerProtocolSubscription subscription = new ConsumerProtocolSubscription()
                .setTopics(topics)
                .setUserData(ByteBuffer.allocate(5))
                .setGenerationId(7)
                .setRackId("rack");
        return MessageUtil.toVersionPrefixedByteBuffer((short) version, subscription);
    }
}
