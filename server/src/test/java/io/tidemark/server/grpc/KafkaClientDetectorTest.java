package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.server.api.ClientWarnings;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KafkaClientDetectorTest {
    @ParameterizedTest
    @CsvSource({"0000002400120003, 1", "505249202a204854, 0", "1603010200010001, 0", "00, 0"})
    void shouldCloseAndLogOnlyAKafkaConnection(String firstRead, int lines) {
        List<String> log = new ArrayList<>();
        EmbeddedChannel channel =
                new EmbeddedChannel(new KafkaClientDetector(new ClientWarnings(log::add, new ManualClock())));
        byte[] first = HexFormat.of().parseHex(firstRead);

        channel.writeInbound(Unpooled.wrappedBuffer(first));

        assertThat(log).hasSize(lines).allMatch(line -> line.contains("kafka.listeners"));
        assertThat(channel.isOpen()).isEqualTo(lines == 0);
        assertThat(channel.<ByteBuf>readInbound()).isEqualTo(lines == 0 ? Unpooled.wrappedBuffer(first) : null);
        assertThat(channel.pipeline().get(KafkaClientDetector.class)).isNull();
    }
}
