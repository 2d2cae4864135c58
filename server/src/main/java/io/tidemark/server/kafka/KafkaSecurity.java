package io.tidemark.server.kafka;

import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.tidemark.client.tls.Credentials;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.model.Principal;
import io.tidemark.server.api.Caller;
import io.tidemark.server.kafka.sasl.SaslMechanism;
import io.tidemark.server.security.CertificateJudge;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** How a Kafka listener encrypts, and how it learns who a client is. Thread-safe. */
public final class KafkaSecurity {
    private final Optional<SslContext> tls;
    private final Identifier identifier;

    @FunctionalInterface
    private interface Identifier {
        Login login(List<X509Certificate> shown) throws CertificateException;
    }

    private KafkaSecurity(Optional<SslContext> tls, Identifier identifier) {
        this.tls = tls;
        this.identifier = identifier;
    }

    /** @param own the broker's certificates; empty for plaintext */
    public static KafkaSecurity anonymous(Optional<Supplier<Credentials>> own) {
        return anonymous(own, Caller.ANONYMOUS);
    }

    /** The same, where every client is {@code caller}. */
    public static KafkaSecurity anonymous(Optional<Supplier<Credentials>> own, Caller caller) {
        return new KafkaSecurity(encryption(own), shown -> Login.as(caller));
    }

    /** As {@link #mutualTls}, but a client that presents no certificate is {@code anonymous}. */
    public static KafkaSecurity optionalCertificate(
            Supplier<Credentials> own, CertificateJudge judge, Caller anonymous) {
        return new KafkaSecurity(
                Optional.of(TlsContext.ofListenerWithoutAlpn(own, ClientAuth.OPTIONAL, judge::identify)),
                shown -> Login.as(shown.isEmpty() ? anonymous : judge.identify(shown)));
    }

    /** A bad certificate fails the handshake, which Kafka's clients report as an authentication error and do not retry. */
    public static KafkaSecurity mutualTls(Supplier<Credentials> own, CertificateJudge judge) {
        return new KafkaSecurity(
                Optional.of(TlsContext.ofListenerWithoutAlpn(own, ClientAuth.REQUIRE, judge::identify)),
                shown -> Login.as(judge.identify(shown)));
    }

    /** @param own the broker's certificates; empty for SASL_PLAINTEXT */
    public static KafkaSecurity sasl(
            Optional<Supplier<Credentials>> own, List<SaslMechanism> mechanisms, Function<Principal, Caller> callers) {
        return anonymous(own).thenSasl(mechanisms, callers);
    }

    /** Asks for the same certificates, but takes the principal from SASL (KIP-684). */
    public KafkaSecurity thenSasl(List<SaslMechanism> mechanisms, Function<Principal, Caller> callers) {
        List<SaslMechanism> enabled = List.copyOf(mechanisms);
        return new KafkaSecurity(tls, shown -> {
            var _ = identifier.login(shown);
            return Login.bySasl(enabled, callers);
        });
    }

    private static Optional<SslContext> encryption(Optional<Supplier<Credentials>> own) {
        return own.map(credentials -> TlsContext.ofListenerWithoutAlpn(credentials, ClientAuth.NONE, shown -> {}));
    }

    Optional<SslContext> tls() {
        return tls;
    }

    /** Checks the certificate again, because a resumed session skips the check in the handshake. */
    Login login(@Nullable SSLSession session) throws CertificateException {
        return identifier.login(CertificateJudge.chainOf(session));
    }
}
