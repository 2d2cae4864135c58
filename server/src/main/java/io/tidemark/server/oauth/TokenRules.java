package io.tidemark.server.oauth;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.tidemark.core.config.OAuthConfig;
import io.tidemark.model.Principal;
import io.tidemark.text.internal.Escapes;
import java.text.ParseException;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Judges a token by its claims and by the keys at hand (RFC 7519, RFC 8725). Pure. */
final class TokenRules {
    private static final int MAX_QUOTED = 120;
    private static final String MALFORMED = "the token is not a well-formed JWT";

    /** The end of the year 9999. Later times count as this one, so that no sum overflows. */
    private static final long LATEST_MS = 253_402_300_799_000L;

    /**
     * @param verdict holds if these keys are current
     * @param mayNeedNewKey whether a key that is not among them could make the token valid
     */
    record Outcome(TokenVerdict verdict, boolean mayNeedNewKey) {}

    private TokenRules() {}

    /** Claims come before the signature, so that a token for another issuer or service causes no fetch of keys. */
    static Outcome judge(String token, OAuthConfig config, KeySet keys, long nowMs) {
        if (token.length() > TokenVerifier.MAX_TOKEN_BYTES) {
            return refused("the token is larger than " + TokenVerifier.MAX_TOKEN_BYTES + " bytes");
        }
        JWT parsed;
        try {
            parsed = JWTParser.parse(token);
        } catch (ParseException | RuntimeException e) {
            // The parser's message can quote the token, and some malformed headers make it throw unchecked exceptions.
            return refused(MALFORMED);
        }
        if (!(parsed instanceof SignedJWT signed)) {
            return refused("the token is not signed");
        }
        JWTClaimsSet claims;
        try {
            claims = signed.getJWTClaimsSet();
        } catch (ParseException | RuntimeException e) {
            return refused(MALFORMED
                    + mistypedClaim(signed)
                            .map(name -> ": its claim " + quoted(name) + " is not of the type that RFC 7519 gives it")
                            .orElse(""));
        }
        JWSAlgorithm algorithm = signed.getHeader().getAlgorithm();
        if (!KeySet.supports(algorithm)) {
            return refused("the token's algorithm " + quoted(algorithm) + " is none of RS*, PS* and ES*");
        }
        TokenVerdict verdict = objection(claims, config, nowMs)
                .<TokenVerdict>map(TokenVerdict.Refused::new)
                .orElseGet(() -> identify(claims, config));
        if (verdict instanceof TokenVerdict.Refused || keys.verifies(signed)) {
            return new Outcome(verdict, false);
        }
        String id = signed.getHeader().getKeyID();
        boolean isKnown = id != null && keys.has(id);
        if (isKnown) {
            // Some issuers give a new key the id of the old one.
            return new Outcome(new TokenVerdict.Refused("the token's signature is wrong for key " + quoted(id)), true);
        }
        String why = "the token is signed by no key that the broker has from the issuer; its key id is " + quoted(id);
        return new Outcome(keys.isCurrent() ? new TokenVerdict.Refused(why) : undecided(why), true);
    }

    private static Optional<String> mistypedClaim(SignedJWT token) {
        Map<String, Object> claims;
        try {
            claims = JSONObjectUtils.parse(token.getPayload().toString());
        } catch (ParseException | RuntimeException e) {
            return Optional.empty();
        }
        for (Map.Entry<String, Object> claim : claims.entrySet()) {
            try {
                JWTClaimsSet.parse(Collections.singletonMap(claim.getKey(), claim.getValue()));
            } catch (ParseException | RuntimeException e) {
                return Optional.of(claim.getKey());
            }
        }
        return Optional.empty();
    }

    private static TokenVerdict undecided(String why) {
        return new TokenVerdict.Undecided(why + ", and the keys cannot be fetched now");
    }

    private static Optional<String> objection(JWTClaimsSet claims, OAuthConfig config, long nowMs) {
        long skewMs = config.clockSkew().toMillis();
        if (!config.issuer().equals(claims.getIssuer())) {
            return Optional.of("the token's issuer " + quoted(claims.getIssuer())
                    + " is not the broker's sasl.oauthbearer.expected.issuer");
        }
        if (config.audiences().stream().noneMatch(claims.getAudience()::contains)) {
            return Optional.of("the token's audience " + quoted(claims.getAudience())
                    + " is not in the broker's sasl.oauthbearer.expected.audience");
        }
        if (claims.getExpirationTime() == null) {
            return Optional.of("the token has no time of expiry");
        }
        long expiresMs = millis(claims.getExpirationTime());
        if (nowMs - skewMs >= expiresMs) {
            return Optional.of("the token expired at " + Instant.ofEpochMilli(expiresMs));
        }
        if (claims.getNotBeforeTime() != null && nowMs + skewMs < millis(claims.getNotBeforeTime())) {
            return Optional.of(
                    "the token is not valid before " + claims.getNotBeforeTime().toInstant());
        }
        return Optional.empty();
    }

    private static TokenVerdict identify(JWTClaimsSet claims, OAuthConfig config) {
        String claim = "the token's claim " + quoted(config.subjectClaim());
        if (!(claims.getClaim(config.subjectClaim()) instanceof String name)) {
            return new TokenVerdict.Refused(claim + " is missing, or is not text; see sasl.oauthbearer.sub.claim.name");
        }
        Principal principal;
        try {
            principal = new Principal(name);
        } catch (IllegalArgumentException e) {
            return new TokenVerdict.Refused(claim + " cannot name a caller: " + e.getMessage());
        }
        if (principal.isBroker()) {
            // Brokers are exempt from ACLs.
            return new TokenVerdict.Refused(claim + " is a broker's name, which only a certificate can prove");
        }
        long expiresMs = millis(claims.getExpirationTime());
        return new TokenVerdict.Accepted(
                principal, expiresMs, expiresMs + config.clockSkew().toMillis());
    }

    private static long millis(Date time) {
        return Math.min(time.toInstant().toEpochMilli(), LATEST_MS);
    }

    private static Outcome refused(String reason) {
        return new Outcome(new TokenVerdict.Refused(reason), false);
    }

    private static String quoted(@Nullable Object value) {
        return value == null ? "(none)" : "\"" + Escapes.masked(value.toString(), MAX_QUOTED) + "\"";
    }
}
