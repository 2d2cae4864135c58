package io.tidemark.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.tidemark.mapping.ClientIdHeader;
import io.tidemark.model.Principal;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.Caller;
import io.tidemark.server.oauth.TokenVerdict;
import io.tidemark.server.oauth.TokenVerifier;
import io.tidemark.server.security.Refusals;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Verifies the header {@code authorization: Bearer} (RFC 6750) before a call begins, and leaves its caller to {@link Authentication}.
 * A call without the header passes unchanged.
 */
public final class BearerTokens implements ServerInterceptor {
    /** Calls that wait for a verdict. Beyond these, only a connection with few calls may add one. */
    static final int MAX_WAITING = 1_024;

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String SCHEME = "Bearer ";
    private static final int MAX_HEADERS_BYTES = TokenVerifier.MAX_TOKEN_BYTES + (8 << 10);
    private static final Context.Key<Caller> CALLER = Context.key("tidemark-bearer");

    private final TokenVerifier verifier;
    private final Function<Principal, Caller> callers;
    private final Refusals refusals;
    private final Scheduler scheduler;
    private final AtomicInteger waiting = new AtomicInteger();

    public BearerTokens(
            TokenVerifier verifier, Function<Principal, Caller> callers, Refusals refusals, Scheduler scheduler) {
        this.verifier = verifier;
        this.callers = callers;
        this.refusals = refusals;
        this.scheduler = scheduler;
    }

    /** Whom the token of the call that is beginning names; empty if it has none. */
    static Optional<Caller> caller() {
        return Optional.ofNullable(CALLER.get());
    }

    /** To be called after {@link Authentication} is added, and just before {@link OpenCalls}. The server needs {@link ClientLimits}. */
    void guard(NettyServerBuilder server) {
        server.maxInboundMetadataSize(MAX_HEADERS_BYTES).intercept(this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String header = headers.get(HEADER);
        if (header == null) {
            return next.startCall(call, headers);
        }
        // An open call would keep the token in memory.
        headers.discardAll(HEADER);
        if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return start(
                    new TokenVerdict.Refused("the header must be authorization: Bearer TOKEN"),
                    call,
                    call,
                    headers,
                    next);
        }
        String token = header.substring(SCHEME.length()).strip();
        Optional<TokenVerdict.Accepted> known = verifier.recall(token);
        return known.isPresent() ? start(known.get(), call, call, headers, next) : verify(token, call, headers, next);
    }

    private <Q, A> ServerCall.Listener<Q> verify(
            String token, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ClientChannel channel = ClientChannel.of(call.getAttributes());
        if (channel == null || (waiting.get() >= MAX_WAITING && channel.openCalls() >= CallLimits.FEW_CALLS)) {
            return close(call, Errors.tryAgain("too many calls wait for the check of their token"));
        }
        waiting.incrementAndGet();
        channel.addCalls(1);
        DelayedCall<Q, A> delayed = new DelayedCall<>(call);
        Cancellable check = verifier.verify(
                CallerContext.hostOf(call.getAttributes()),
                token,
                verdict -> channel.onLoop(() -> delayed.start(held -> start(verdict, call, held, headers, next))));
        return delayed.listener(() -> {
            check.cancel();
            channel.addCalls(-1);
            waiting.decrementAndGet();
        });
    }

    /**
     * @param transport as {@link OpenCalls} passed it
     * @param call what the service gets of it
     */
    private <Q, A> ServerCall.Listener<Q> start(
            TokenVerdict verdict,
            ServerCall<Q, A> transport,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next) {
        if (verdict instanceof TokenVerdict.Undecided undecided) {
            return close(call, Errors.tryAgain(undecided.reason()));
        }
        if (verdict instanceof TokenVerdict.Refused refused) {
            Authentication.report(refusals, call.getAttributes(), ClientIdHeader.read(headers), refused.reason());
            return close(call, Errors.unauthenticated(refused.reason()));
        }
        TokenVerdict.Accepted accepted = (TokenVerdict.Accepted) verdict;
        Context context = Context.current().withValue(CALLER, callers.apply(accepted.principal()));
        if (call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        StreamExpiry expiry = new StreamExpiry(scheduler, error -> OpenCalls.abort(transport, error));
        ServerCall.Listener<Q> service = Contexts.interceptCall(expiry.in(context), call, headers, next);
        return expiry.after(verifier.timeUntil(accepted.refusedFromMs()), service);
    }

    private static <Q> ServerCall.Listener<Q> close(ServerCall<Q, ?> call, StatusRuntimeException error) {
        call.close(error.getStatus(), error.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
