package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class ChannelTransportTest {
    @Test
    void shouldFreeItsInputAsSoonAsItIsClosed() {
        ChannelTransport transport = new ChannelTransport(new EmbeddedChannel(), sent -> {});
        ByteBuf input = Unpooled.buffer().writeInt(1);
        transport.append(input);

        transport.close();

        assertThat(input.refCnt()).isZero();
    }
}
