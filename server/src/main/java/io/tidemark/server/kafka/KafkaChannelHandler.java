package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderException;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.tidemark.server.kafka.Disconnects.Reason;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Passes the events of one channel to its {@link KafkaConnection}, which begins after the TLS handshake. */
final class KafkaChannelHandler extends ChannelInboundHandlerAdapter {
    /** The user event that makes a channel finish its open requests and close. */
    static final Object STOP = new Object();

    /** A client that does not read cannot take the TLS close message either. */
    private static final long TLS_CLOSE_MS = 100;

    private final KafkaContext context;
    private final KafkaSecurity security;
    private final ChannelTransport transport;
    private @Nullable KafkaConnection connection;

    private KafkaChannelHandler(Channel channel, KafkaContext context, KafkaSecurity security) {
        this.context = context;
        this.security = security;
        this.transport = new ChannelTransport(channel, this::onSent, context.onSentFromFile());
    }

    /** Sets up the pipeline of a channel that is not active yet. */
    static void install(Channel channel, KafkaContext context, KafkaSecurity security) {
        security.tls().ifPresent(tls -> {
            SslHandler handler = new SslHandler(tls.newEngine(channel.alloc()));
            handler.setCloseNotifyFlushTimeoutMillis(TLS_CLOSE_MS);
            // Encrypts each write into one buffer, and not each record. ChannelTransport joins and bounds the writes.
            handler.setWrapDataSize(0);
            channel.pipeline().addLast(handler);
        });
        channel.pipeline().addLast(new KafkaChannelHandler(channel, context, security));
    }

    @Override
    public void channelActive(ChannelHandlerContext channel) {
        if (security.tls().isEmpty()) {
            begin(channel, null);
        }
    }

    private void begin(ChannelHandlerContext channel, @Nullable SSLSession session) {
        try {
            connection = new KafkaConnection(
                    context, transport, new ChannelLoop(channel.executor()), security.login(session));
        } catch (CertificateException e) {
            abort(Reason.AUTHENTICATION, String.valueOf(e.getMessage()), null);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object message) {
        if (connection != null && connection.isOpen()) {
            transport.append((ByteBuf) message);
            connection.onReceived();
        } else {
            ((ByteBuf) message).release();
        }
    }

    private void onSent(int bytes) {
        if (connection != null) {
            connection.onSent(bytes);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && connection == null) {
            if (handshake.isSuccess()) {
                begin(channel, channel.pipeline().get(SslHandler.class).engine().getSession());
            } else {
                handshakeFailed(handshake.cause());
            }
        } else if (event == STOP || event instanceof ChannelInputShutdownEvent) {
            if (connection == null) {
                transport.close();
            } else if (event == STOP) {
                connection.stop();
            } else {
                transport.onInputEnded();
                connection.onInputEnded();
            }
        }
    }

    private void handshakeFailed(Throwable cause) {
        if (cause instanceof NotSslRecordException) {
            // Its message holds the client's bytes, which may be a password.
            abort(Reason.WRONG_PROTOCOL, "the client does not use TLS, but this listener does", null);
        } else if (!(cause instanceof ClosedChannelException)) {
            Throwable root = cause.getCause() instanceof CertificateException refused ? refused : cause;
            abort(Reason.AUTHENTICATION, "the TLS handshake failed: " + root.getMessage(), null);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        if (cause instanceof DecoderException && connection != null) {
            abort(Reason.MALFORMED, "a TLS record is invalid", null);
        } else if (cause instanceof IOException || cause instanceof DecoderException) {
            // The client reset the connection, or its failed handshake has been reported.
            transport.close();
        } else {
            abort(Reason.INTERNAL_ERROR, "the connection failed unexpectedly", cause);
        }
    }

    private void abort(Reason reason, String detail, @Nullable Throwable cause) {
        if (connection != null) {
            connection.abort(reason, detail, cause);
        } else {
            context.disconnects().report(reason, transport.client(), transport.host(), "", detail, cause);
            transport.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        transport.release();
        if (connection != null) {
            connection.close();
        }
    }
}
