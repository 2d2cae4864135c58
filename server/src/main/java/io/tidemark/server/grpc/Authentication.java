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
import io.tidemark.server.security.CertificateJudge;
import io.tidemark.server.security.Refusals;
import java.security.cert.CertificateException;

/** Judges each connection's certificate once, and lets no call of any service begin on a connection that failed. */
final class Authentication extends ServerTransportFilter implements ServerInterceptor {
    /** For a plaintext listener: every caller is anonymous. */
    static final ServerInterceptor NONE = new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return Contexts.interceptCall(CallerContext.with(Caller.ANONYMOUS, call, headers), call, headers, next);
        }
    };

    private static final Attributes.Key<Caller> CALLER = Attributes.Key.create("tidemark-caller");
    private static final Attributes.Key<String> REFUSAL = Attributes.Key.create("tidemark-refusal");

    private final CertificateJudge judge;
    private final Refusals refusals;

    Authentication(CertificateJudge judge, Refusals refusals) {
        this.judge = judge;
        this.refusals = refusals;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        try {
            Caller caller = judge.identify(CertificateJudge.chainOf(connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
            return connection.toBuilder().set(CALLER, caller).build();
        } catch (CertificateException e) {
            refusals.unauthenticated(
                    String.valueOf(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                    CallerContext.hostOf(connection),
                    "",
                    String.valueOf(e.getMessage()));
            return connection.toBuilder()
                    .set(REFUSAL, String.valueOf(e.getMessage()))
                    .build();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = call.getAttributes().get(CALLER);
        if (caller != null) {
            return Contexts.interceptCall(CallerContext.with(caller, call, headers), call, headers, next);
        }
        StatusRuntimeException refusal =
                Errors.unauthenticated(String.valueOf(call.getAttributes().get(REFUSAL)));
        call.close(refusal.getStatus(), refusal.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
