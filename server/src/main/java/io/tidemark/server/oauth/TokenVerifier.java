package io.tidemark.server.oauth;

import com.nimbusds.jose.jwk.JWK;
import io.tidemark.core.config.OAuthConfig;
import io.tidemark.model.ScramMechanism;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.server.security.LoginQueue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the tokens of one issuer and audience. Signatures are checked in a {@link LoginQueue}, and a token that waits for its key
 * holds no thread. Thread-safe; no method waits.
 */
public final class TokenVerifier {
    /** Tokens that list a user's groups reach 16 KiB. */
    public static final int MAX_TOKEN_BYTES = 32 << 10;

    static final int MAX_REMEMBERED = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(TokenVerifier.class);

    private final OAuthConfig config;
    private final SigningKeys keys;
    private final LoginQueue queue;
    private final Clock clock;

    /** By the token's hash. gRPC sends the token with every call. */
    private final Map<ByteBuffer, Remembered> remembered = new ConcurrentHashMap<>();

    /** @param keys it is void once they change, because its own may have been withdrawn */
    private record Remembered(TokenVerdict.Accepted verdict, List<JWK> keys) {}

    TokenVerifier(OAuthConfig config, SigningKeys keys, LoginQueue queue, Clock clock) {
        this.config = config;
        this.keys = keys;
        this.queue = queue;
        this.clock = clock;
    }

    /** The verdict, if the token was accepted before and is still valid. Cheap enough for an event loop. */
    public Optional<TokenVerdict.Accepted> recall(String token) {
        return Optional.ofNullable(remembered.get(hash(token)))
                .filter(known -> known.keys().equals(keys.current().keys()))
                .map(Remembered::verdict)
                .filter(verdict -> clock.wallMs() < verdict.refusedFromMs());
    }

    /**
     * Gives a verdict after at most two fetches of keys.
     *
     * @param address the client's; addresses take turns
     * @param result called once on another thread, unless the check is cancelled first
     */
    public Cancellable verify(String address, String token, Consumer<TokenVerdict> result) {
        Check check = new Check(address, token, keys.nextFetch(), result);
        check.enqueue();
        return check;
    }

    /** The time from now until a Unix time of a verdict; negative if that has passed. */
    public Duration timeUntil(long wallMs) {
        return Duration.ofMillis(wallMs - clock.wallMs());
    }

    private void remember(String token, TokenVerdict.Accepted verdict, KeySet signers) {
        if (remembered.size() >= MAX_REMEMBERED) {
            // Most have expired by now, and each of the others costs one more check.
            remembered.clear();
        }
        remembered.put(hash(token), new Remembered(verdict, signers.keys()));
    }

    private static ByteBuffer hash(String token) {
        return ByteBuffer.wrap(ScramMechanism.SCRAM_SHA_256.hash(token.getBytes(StandardCharsets.UTF_8)));
    }

    /** One token on its way between the queue and the wait for keys. A cancellation that comes just between the two is missed. */
    private final class Check implements Cancellable {
        private final String address;
        private final String token;
        private final long decidingFetch;
        private final Consumer<TokenVerdict> result;
        private volatile Cancellable inQueue = () -> {};
        private volatile Cancellable awaitingKeys = () -> {};

        Check(String address, String token, long decidingFetch, Consumer<TokenVerdict> result) {
            this.address = address;
            this.token = token;
            this.decidingFetch = decidingFetch;
            this.result = result;
        }

        void enqueue() {
            inQueue = queue.add(address, "", this::run);
        }

        private void run() {
            Optional<TokenVerdict.Accepted> known = recall(token);
            if (known.isPresent()) {
                result.accept(known.get());
                return;
            }
            KeySet atHand = keys.current();
            TokenRules.Outcome outcome;
            try {
                outcome = TokenRules.judge(token, config, atHand, clock.wallMs());
            } catch (RuntimeException e) {
                // A defect must neither leave the client waiting nor end the broker.
                LOG.error("the check of a token failed", e);
                result.accept(new TokenVerdict.Refused("the check of the token failed; see the broker's log"));
                return;
            }
            if (outcome.mayNeedNewKey() && atHand.fetch() < decidingFetch) {
                awaitingKeys = keys.whenNewerThan(atHand, this::enqueue);
                return;
            }
            if (outcome.verdict() instanceof TokenVerdict.Accepted accepted) {
                remember(token, accepted, atHand);
            }
            result.accept(outcome.verdict());
        }

        @Override
        public void cancel() {
            inQueue.cancel();
            awaitingKeys.cancel();
        }
    }
}
