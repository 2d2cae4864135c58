package io.tidemark.server.kafka.sasl;

import io.tidemark.runtime.Cancellable;
import io.tidemark.server.oauth.TokenVerdict;
import io.tidemark.server.oauth.TokenVerifier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * OAUTHBEARER (RFC 7628). Extensions (KIP-342) are ignored. A refusal comes at once, without the RFC's challenge that carries the
 * error: kafkajs takes that challenge for a success.
 */
final class BearerSession implements SaslSession {
    /** The largest token, and its extensions. */
    private static final int MAX_FRAME_BYTES = 48 << 10;

    private static final Pattern HEADER = Pattern.compile("[ny],(?:a=(?<authzid>[^,\\x01]*+))?,(?=\\x01)");
    private static final Pattern TOKEN = Pattern.compile("\\x01auth=(?i:Bearer) ++(?<token>[^\\x01]++)\\x01");

    private final String clientHost;
    private final TokenVerifier verifier;
    private Cancellable waiting = () -> {};

    BearerSession(String clientHost, TokenVerifier verifier) {
        this.clientHost = clientHost;
        this.verifier = verifier;
    }

    @Override
    public void evaluate(byte[] message, Consumer<SaslStep> result) {
        String text = new String(message, StandardCharsets.UTF_8);
        Matcher header = HEADER.matcher(text);
        Matcher token = TOKEN.matcher(text);
        if (!header.lookingAt() || !token.find()) {
            result.accept(refusal("the message is malformed, or has no token"));
            return;
        }
        String authorizationId = Optional.ofNullable(header.group("authzid"))
                .map(SaslMechanisms::unescape)
                .orElse("");
        // A token that was read from a file often ends with a line break.
        waiting = verifier.verify(
                clientHost, token.group("token").strip(), verdict -> result.accept(step(verdict, authorizationId)));
    }

    private SaslStep step(TokenVerdict verdict, String authorizationId) {
        if (verdict instanceof TokenVerdict.Refused refused) {
            return refusal(refused.reason());
        }
        if (verdict instanceof TokenVerdict.Undecided undecided) {
            return new SaslStep.Busy("OAUTHBEARER: " + undecided.reason());
        }
        TokenVerdict.Accepted accepted = (TokenVerdict.Accepted) verdict;
        if (!authorizationId.isEmpty()
                && !authorizationId.equals(accepted.principal().name())) {
            return refusal("the authorization id differs from the token's principal");
        }
        Duration valid = verifier.timeUntil(accepted.expiresMs());
        Duration tolerated = verifier.timeUntil(accepted.refusedFromMs());
        return new SaslStep.Success(
                accepted.principal(),
                new byte[0],
                Optional.of(new Lifetime(valid.toMillis() > 0 ? valid : tolerated, tolerated)));
    }

    @Override
    public OptionalInt maxFrameBytes() {
        return OptionalInt.of(MAX_FRAME_BYTES);
    }

    @Override
    public void cancel() {
        waiting.cancel();
    }

    private static SaslStep refusal(String reason) {
        return new SaslStep.Failure("OAUTHBEARER: invalid_token: " + reason, true);
    }
}
