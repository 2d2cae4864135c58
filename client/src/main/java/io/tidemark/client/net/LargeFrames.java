package io.tidemark.client.net;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Settings;

/**
 * Lets the server send HTTP/2 frames above the default of 16 KiB (SETTINGS_MAX_FRAME_SIZE, RFC 9113). Each frame costs a pass through
 * the decoder, flow control and gRPC's deframer, and gRPC's builder has no option for the size.
 *
 * <p>Goes first in a channel's pipeline, and removes itself when the setting is sent.
 */
final class LargeFrames extends ChannelInboundHandlerAdapter {
    static final int MAX_FRAME_BYTES = 256 << 10;

    /** gRPC adds its HTTP/2 handler only after the TLS handshake, so each read looks for it. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        ChannelHandlerContext http2 = context.pipeline().context(Http2ConnectionHandler.class);
        if (http2 != null) {
            context.pipeline().remove(this);
            // A failed write closes the connection.
            var _ = ((Http2ConnectionHandler) http2.handler())
                    .encoder()
                    .writeSettings(http2, new Http2Settings().maxFrameSize(MAX_FRAME_BYTES), http2.newPromise());
            http2.flush();
        }
        context.fireChannelRead(bytes);
    }
}
