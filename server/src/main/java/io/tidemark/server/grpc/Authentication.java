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
import io.tidemark.mapping.ClientIdHeader;
import io.tidemark.server.api.Caller;
import io.tidemark.server.security.CertificateJudge;
import io.tidemark.server.security.Refusals;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Judges each connection's certificate once, and lets no call of any service begin on a connection that failed. A call's token names its
 * caller in place of the certificate, and stands in for one that is missing, but not for one that is refused.
 */
final class Authentication extends ServerTransportFilter implements ServerInterceptor {
    /** For a plaintext listener: a caller without a token is anonymous. */
    static final ServerInterceptor NONE = new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            Caller caller = BearerTokens.caller().orElse(Caller.ANONYMOUS);
            return Contexts.interceptCall(CallerContext.with(caller, call, headers), call, headers, next);
        }
    };

    private static final Attributes.Key<Caller> CALLER = Attributes.Key.create("tidemark-caller");
    private static final Attributes.Key<String> REFUSAL = Attributes.Key.create("tidemark-refusal");

    private final CertificateJudge judge;
    private final Refusals refusals;
    private final boolean tokenSuffices;

    Authentication(CertificateJudge judge, Refusals refusals) {
        this(judge, refusals, false);
    }

    /** @param tokenSuffices whether a connection without a certificate is left to the tokens of its calls */
    Authentication(CertificateJudge judge, Refusals refusals, boolean tokenSuffices) {
        this.tokenSuffices = tokenSuffices;
        this.judge = judge;
        this.refusals = refusals;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        List<X509Certificate> chain = CertificateJudge.chainOf(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        if (chain.isEmpty() && tokenSuffices) {
            return connection;
        }
        try {
            Caller caller = judge.identify(chain);
            return connection.toBuilder().set(CALLER, caller).build();
        } catch (CertificateException e) {
            report(refusals, connection, "", String.valueOf(e.getMessage()));
            return connection.toBuilder()
                    .set(REFUSAL, String.valueOf(e.getMessage()))
                    .build();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = BearerTokens.caller().orElse(call.getAttributes().get(CALLER));
        String why = call.getAttributes().get(REFUSAL);
        if (why == null && caller != null) {
            return Contexts.interceptCall(CallerContext.with(caller, call, headers), call, headers, next);
        }
        if (why == null) {
            why = "a client certificate or a bearer token is required, and none was presented";
            report(refusals, call.getAttributes(), ClientIdHeader.read(headers), why);
        }
        StatusRuntimeException refusal = Errors.unauthenticated(why);
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }

    static void report(Refusals refusals, Attributes connection, String clientId, String why) {
        String client = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                + (clientId.isEmpty() ? "" : " (client id " + clientId + ")");
        refusals.unauthenticated(client, CallerContext.hostOf(connection), clientId, why);
    }
}
