package io.tidemark.server.grpc;

import io.grpc.Attributes;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.tidemark.server.api.Caller;
import io.tidemark.server.security.Refusals;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Judges each connection's certificate once, and lets no call of any service begin on a connection that failed. */
final class Authentication extends ServerTransportFilter implements ServerInterceptor {
    /** For a plaintext listener: every caller is anonymous. */
    static final ServerInterceptor NONE = new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return Contexts.interceptCall(Caller.ANONYMOUS.context(), call, headers, next);
        }
    };

    private static final Attributes.Key<Caller> CALLER = Attributes.Key.create("tidemark-caller");
    private static final Attributes.Key<String> REFUSAL = Attributes.Key.create("tidemark-refusal");

    private final Judge judge;
    private final Refusals refusals;

    /** Throws with the reason for the caller. */
    @FunctionalInterface
    interface Judge {
        Caller identify(List<X509Certificate> shown) throws CertificateException;
    }

    Authentication(Judge judge, Refusals refusals) {
        this.judge = judge;
        this.refusals = refusals;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        try {
            Caller caller = judge.identify(shown(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
            return connection.toBuilder().set(CALLER, caller).build();
        } catch (CertificateException e) {
            refusals.unauthenticated(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) + ": " + e.getMessage());
            return connection.toBuilder()
                    .set(REFUSAL, String.valueOf(e.getMessage()))
                    .build();
        }
    }

    private static List<X509Certificate> shown(@Nullable SSLSession session) {
        try {
            return session == null
                    ? List.of()
                    : Arrays.stream(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = call.getAttributes().get(CALLER);
        if (caller != null) {
            return Contexts.interceptCall(caller.context(), call, headers, next);
        }
        StatusRuntimeException refusal =
                Errors.unauthenticated(String.valueOf(call.getAttributes().get(REFUSAL)));
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
