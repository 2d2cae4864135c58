package io.tidemark.server.grpc;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.tidemark.server.api.ClientWarnings;
import java.net.InetSocketAddress;

/** Closes the connection of a Kafka client at the gRPC port, and logs the cause. gRPC would print a stack trace for every retry. */
final class KafkaClientDetector extends ChannelInboundHandlerAdapter {
    private final ClientWarnings warnings;

    KafkaClientDetector(ClientWarnings warnings) {
        this.warnings = warnings;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.pipeline().remove(this);
        if (message instanceof ByteBuf bytes && isKafkaFrame(bytes)) {
            warnings.warn(
                    "kafka",
                    context.channel().remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "",
                    "",
                    "the client " + context.channel().remoteAddress()
                            + " seems to speak Kafka's protocol, but this is the gRPC port;"
                            + " Kafka's clients connect to \"kafka.listeners\"");
            bytes.release();
            var _ = context.close();
        } else {
            context.fireChannelRead(message);
        }
    }

    /** A first Kafka frame starts with a length below 64 KiB; HTTP and TLS never start with a zero. */
    private static boolean isKafkaFrame(ByteBuf bytes) {
        return bytes.readableBytes() >= Integer.BYTES && bytes.getShort(bytes.readerIndex()) == 0;
    }
}
