package io.tidemark.mirror.net;

import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceException.Kind;
import io.tidemark.model.Endpoint;
import io.tidemark.text.internal.Escapes;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Says what went wrong with a connection, in an operator's terms. */
final class Failures {
    private static final int MAX_CHARS = 500;
    private static final int MAX_CAUSES = 10;

    private Failures() {}

    static SourceException closed() {
        return new SourceException(Kind.UNREACHABLE, "the connection to the source is closed");
    }

    /** The cause may hold a source's text. */
    static SourceException at(Endpoint server, Kind kind, String cause) {
        return new SourceException(kind, Escapes.masked(server + ": " + cause, MAX_CHARS));
    }

    static Throwable unwrap(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }

    /** Empty unless TLS has failed. */
    static Optional<SourceException> ofTls(Throwable thrown) {
        if (has(thrown, SslHandshakeTimeoutException.class)) {
            return Optional.of(new SourceException(Kind.UNREACHABLE, "no response to the TLS handshake"));
        }
        if (has(thrown, NotSslRecordException.class)) {
            return Optional.of(
                    new SourceException(Kind.MISCONFIGURED, "this port does not use TLS; check security.protocol"));
        }
        if (has(thrown, CertificateException.class)) {
            return Optional.of(new SourceException(Kind.DENIED, "the source's certificate " + whyRefused(thrown)));
        }
        if (!has(thrown, SSLException.class)) {
            return Optional.empty();
        }
        String reason = reason(thrown);
        String words = reason.toLowerCase(Locale.ROOT);
        if (words.contains("alert") && words.matches("(?s).*(certificate|unknown_ca).*")) {
            return Optional.of(new SourceException(
                    Kind.DENIED,
                    "the source wants a client certificate that it trusts; check ssl.keystore.location (" + reason
                            + ")"));
        }
        Kind kind = has(thrown, SSLHandshakeException.class) ? Kind.DENIED : Kind.UNREACHABLE;
        return Optional.of(new SourceException(kind, "TLS has failed: " + reason));
    }

    private static String whyRefused(Throwable thrown) {
        if (has(thrown, CertificateExpiredException.class) || has(thrown, CertificateNotYetValidException.class)) {
            return "has expired or is not valid yet (" + reason(thrown) + ")";
        }
        return has(thrown, CertPathBuilderException.class) || has(thrown, CertPathValidatorException.class)
                ? "is not trusted; check ssl.truststore.location (" + reason(thrown) + ")"
                : "is refused: " + reason(thrown);
    }

    /** The message of the innermost cause. */
    static String reason(Throwable thrown) {
        Throwable root = causes(thrown).reduce(thrown, (outer, inner) -> inner);
        return Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
    }

    static boolean has(Throwable thrown, Class<? extends Throwable> type) {
        return causes(thrown).anyMatch(type::isInstance);
    }

    private static Stream<Throwable> causes(Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
