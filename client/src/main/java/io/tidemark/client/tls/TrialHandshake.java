package io.tidemark.client.tls;

import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderException;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.tidemark.model.Endpoint;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A TLS handshake in memory with a broker's credentials on both ends. It checks host names, wildcards, key usage and
 * algorithms with the code that real connections use, so the two cannot disagree.
 */
public final class TrialHandshake {
    private static final int MAX_ROUND_TRIPS = 10;

    private TrialHandshake() {}

    /** @throws CertificateException with the reason, if a caller that dials {@code address} would refuse the credentials */
    public static void verify(Credentials own, Endpoint address) throws CertificateException {
        try {
            run(
                    TlsContext.toBroker(() -> own, Optional.empty())
                            .newHandler(UnpooledByteBufAllocator.DEFAULT, address.host(), address.port()),
                    TlsContext.ofListener(() -> own, ClientAuth.REQUIRE, own::authenticate)
                            .newHandler(UnpooledByteBufAllocator.DEFAULT));
        } catch (DecoderException | UncheckedIOException | IllegalArgumentException e) {
            throw explained(e);
        }
    }

    /**
     * As {@link #verify}, for a server that is no broker to its clients. They are assumed to trust its certificate.
     *
     * @throws CertificateException with the reason
     */
    public static void verifyServer(Credentials own, Endpoint address) throws CertificateException {
        try {
            run(
                    SslContextBuilder.forClient()
                            .endpointIdentificationAlgorithm("HTTPS")
                            .trustManager(own.chain().getFirst())
                            .build()
                            .newHandler(UnpooledByteBufAllocator.DEFAULT, address.host(), address.port()),
                    TlsContext.ofListenerWithoutAlpn(() -> own, ClientAuth.NONE, shown -> {})
                            .newHandler(UnpooledByteBufAllocator.DEFAULT));
        } catch (DecoderException | SSLException | UncheckedIOException | IllegalArgumentException e) {
            throw explained(e);
        }
    }

    private static void run(SslHandler client, SslHandler server) throws CertificateException {
        EmbeddedChannel listening = new EmbeddedChannel(server);
        EmbeddedChannel dialing = new EmbeddedChannel(client);
        try {
            for (int trip = 0; trip < MAX_ROUND_TRIPS; trip++) {
                carry(dialing, listening);
                carry(listening, dialing);
            }
            if (!client.handshakeFuture().isSuccess()
                    || !server.handshakeFuture().isSuccess()) {
                throw explained(client.handshakeFuture().cause());
            }
        } finally {
            dialing.finishAndReleaseAll();
            listening.finishAndReleaseAll();
        }
    }

    private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    private static CertificateException explained(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException refusal) {
                return refusal;
            }
        }
        return new CertificateException("a test TLS handshake failed: " + failure, failure);
    }
}
