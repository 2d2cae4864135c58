package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.SaslAuthenticateMessages;
import io.tidemark.kafka.wire.messages.SaslHandshakeMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.server.api.Caller;
import io.tidemark.server.kafka.Disconnects.Reason;
import io.tidemark.server.kafka.Disconnects.Violation;
import io.tidemark.server.kafka.sasl.Lifetime;
import io.tidemark.server.kafka.sasl.SaslMechanism;
import io.tidemark.server.kafka.sasl.SaslSession;
import io.tidemark.server.kafka.sasl.SaslStep;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Who the client of one connection is, and the SASL exchange that finds it out (KIP-43, KIP-152). A session with a lifetime is renewed
 * by another exchange (KIP-368). Confined to its loop.
 */
final class Login {
    /** The same for every cause, so that a client cannot learn which users exist. */
    static final String FAILURE_TEXT = "Authentication failed: invalid user name or password";

    private static final byte[] NO_TOKEN = {};

    private final List<SaslMechanism> mechanisms;
    private final Function<Principal, Caller> callers;
    private @Nullable Caller caller;
    private @Nullable SaslSession session;
    private Duration maxSession = Duration.ZERO;
    private OptionalLong expiresNs = OptionalLong.empty();
    private boolean rawTokens;
    private boolean checking;

    private Login(List<SaslMechanism> mechanisms, Function<Principal, Caller> callers, @Nullable Caller caller) {
        this.mechanisms = mechanisms;
        this.callers = callers;
        this.caller = caller;
    }

    /** For a client that is known without SASL. */
    static Login as(Caller caller) {
        return new Login(List.of(), principal -> caller, caller);
    }

    static Login bySasl(List<SaslMechanism> mechanisms, Function<Principal, Caller> callers) {
        return new Login(mechanisms, callers, null);
    }

    /** Null until the client is authenticated. */
    @Nullable
    Caller caller() {
        return caller;
    }

    /** Whether the client waits for the broker's verdict on a token. */
    boolean isChecking() {
        return checking;
    }

    /** Of a frame, while the client is not authenticated. */
    int maxFrameBytes() {
        return session != null
                ? session.maxFrameBytes().orElse(KafkaLimits.MAX_UNAUTHENTICATED_FRAME_BYTES)
                : KafkaLimits.MAX_UNAUTHENTICATED_FRAME_BYTES;
    }

    /**
     * Whether the session has expired, and the request does not serve to renew it. That also holds for a client that is too old to
     * be told of the lifetime (KAFKA-9241).
     */
    boolean isTooLateFor(int apiKey, long nowNs) {
        return expiresNs.isPresent()
                && nowNs - expiresNs.getAsLong() >= 0
                && apiKey != SaslHandshakeMessages.API.key()
                && apiKey != SaslAuthenticateMessages.API.key();
    }

    /** For the log. */
    String expiry() {
        return "the SASL session of " + Objects.requireNonNull(caller).principal()
                + " has expired, and the client has not authenticated again";
    }

    /** After SaslHandshake version 0, frames are bare tokens without a header. */
    boolean expectsRawToken() {
        return rawTokens && session != null;
    }

    void handshake(SaslHandshakeMessages.Request request, Slot<SaslHandshakeMessages.Response> slot) {
        List<String> names = mechanisms.stream().map(SaslMechanism::name).toList();
        int chosen = names.indexOf(request.mechanism());
        if ((caller != null && expiresNs.isEmpty()) || session != null) {
            if (mechanisms.isEmpty()) {
                slot.warn("the client uses SASL, but this listener's protocol is not SASL_SSL or SASL_PLAINTEXT");
            }
            refuse(slot, new SaslHandshakeMessages.Response(KafkaError.ILLEGAL_SASL_STATE, List.of()), "SaslHandshake");
        } else if (chosen < 0) {
            slot.failAuthentication(
                    new SaslHandshakeMessages.Response(KafkaError.UNSUPPORTED_SASL_MECHANISM, names),
                    "the enabled SASL mechanisms are " + names + ", not " + request.mechanism());
        } else {
            session = mechanisms.get(chosen).start(slot.clientHost());
            maxSession = mechanisms.get(chosen).maxSession();
            rawTokens = slot.version() == 0;
            slot.respond(new SaslHandshakeMessages.Response(KafkaError.NONE, names), ErrorCode.NONE);
        }
    }

    void authenticate(SaslAuthenticateMessages.Request request, Slot<SaslAuthenticateMessages.Response> slot) {
        if (session == null) {
            String why =
                    caller == null ? "SaslHandshake must come first" : "the connection needs no SASL authentication";
            refuse(slot, failure(KafkaError.ILLEGAL_SASL_STATE, why), "SaslAuthenticate");
            return;
        }
        evaluate(
                request.authBytes(),
                slot,
                (token, lifetimeMs) -> new SaslAuthenticateMessages.Response(KafkaError.NONE, null, token, lifetimeMs),
                why -> slot.failAuthentication(
                        failure(
                                KafkaError.SASL_AUTHENTICATION_FAILED,
                                why.isPublic() ? "Authentication failed: " + why.reason() : FAILURE_TEXT),
                        why.reason()));
    }

    /** Bare tokens have no way to carry an error, so a failure only closes the connection. */
    void rawToken(byte[] token, Slot<byte[]> slot) {
        evaluate(token, slot, (bare, lifetimeMs) -> bare, why -> slot.failAuthentication(null, why.reason()));
    }

    static List<ByteBuffer> rawFrame(byte[] token) {
        return List.of(ByteBuffer.allocate(Integer.BYTES + token.length)
                .putInt(token.length)
                .put(token)
                .flip());
    }

    /** @param response of the broker's token and the session's lifetime in milliseconds, or 0 */
    private <R> void evaluate(
            byte[] token, Slot<R> slot, BiFunction<byte[], Long, R> response, Consumer<SaslStep.Failure> fail) {
        SaslSession current = Objects.requireNonNull(session);
        checking = true;
        slot.cancelOnClose(current::cancel);
        current.evaluate(
                token,
                step -> slot.onLoop(() -> {
                    checking = false;
                    if (step instanceof SaslStep.Challenge challenge) {
                        slot.respond(response.apply(challenge.token(), 0L), ErrorCode.NONE);
                    } else if (step instanceof SaslStep.Failure failure) {
                        fail.accept(failure);
                    } else if (step instanceof SaslStep.Busy busy) {
                        throw new Violation(Reason.UNAVAILABLE, busy.reason());
                    } else if (step instanceof SaslStep.Success success) {
                        objection(success.principal()).ifPresentOrElse(fail, () -> admit(success, slot, response));
                    }
                }));
    }

    private <R> void admit(SaslStep.Success success, Slot<R> slot, BiFunction<byte[], Long, R> response) {
        boolean isSilent = rawTokens && !Objects.requireNonNull(session).endsWithToken();
        long lifetimeMs = begin(success, slot.nowNs());
        if (isSilent) {
            slot.respondNothing();
        } else {
            slot.respond(response.apply(success.token(), lifetimeMs), ErrorCode.NONE);
        }
    }

    private Optional<SaslStep.Failure> objection(Principal proven) {
        if (proven.isBroker()) {
            // Brokers are exempt from ACLs, so only a certificate may prove such a name.
            return Optional.of(new SaslStep.Failure("a SASL user may not have a broker's name"));
        }
        if (caller != null && !caller.principal().equals(proven)) {
            return Optional.of(new SaslStep.Failure(
                    "re-authentication cannot change the principal from " + caller.principal() + " to " + proven,
                    true));
        }
        return Optional.empty();
    }

    /** Returns the lifetime that the client is told, in milliseconds; 0 if the session has no end. */
    private long begin(SaslStep.Success success, long nowNs) {
        Optional<Lifetime> lifetime = Lifetime.of(success.lifetime(), maxSession);
        caller = callers.apply(success.principal());
        session = null;
        expiresNs = lifetime.isPresent()
                ? OptionalLong.of(nowNs + lifetime.get().enforced().toNanos())
                : OptionalLong.empty();
        return lifetime.map(limited -> limited.announced().toMillis()).orElse(0L);
    }

    /** As in Kafka, a client that is authenticated already keeps its connection. */
    private <R> void refuse(Slot<R> slot, R response, String api) {
        if (caller == null) {
            slot.failAuthentication(response, api + " is out of order");
        } else {
            slot.respond(response, ErrorCode.INVALID_REQUEST);
        }
    }

    private static SaslAuthenticateMessages.Response failure(KafkaError error, String message) {
        return new SaslAuthenticateMessages.Response(error, message, NO_TOKEN, 0);
    }
}
