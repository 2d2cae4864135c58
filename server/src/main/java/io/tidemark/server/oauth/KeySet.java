package io.tidemark.server.oauth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An issuer's public keys after one attempt to fetch them. Keys that a token brings along or links to are never used.
 *
 * @param keys those of the latest fetch that succeeded
 * @param fetch the number of the attempt, from 1; 0 before the first has ended
 * @param problem why the attempt failed; empty if it did not
 */
record KeySet(List<JWK> keys, long fetch, String problem) {
    static final KeySet NOT_FETCHED = new KeySet(List.of(), 0, "");

    /** Bounds the work for a token that names no key. */
    private static final int MAX_KEYS = 100;

    private static final int MIN_RSA_BITS = 2048;

    /** Asymmetric ones only: with HMAC, anybody could sign with the public key as the secret. */
    static boolean supports(JWSAlgorithm algorithm) {
        return JWSAlgorithm.Family.RSA.contains(algorithm) || JWSAlgorithm.Family.EC.contains(algorithm);
    }

    /** The signing keys of a JSON Web Key Set (RFC 7517): at least one. A key that cannot be used does not spoil the others. */
    static List<JWK> parse(String json) throws ParseException {
        Map<String, Object>[] entries;
        try {
            entries = JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(json), "keys");
        } catch (ParseException | RuntimeException e) {
            throw new ParseException("it is not a JSON Web Key Set", 0);
        }
        if (entries == null) {
            throw new ParseException("it has no \"keys\"; an issuer's discovery document names the URL as jwks_uri", 0);
        }
        List<JWK> usable = new ArrayList<>();
        for (Map<String, Object> entry : entries) {
            signingKey(entry).ifPresent(usable::add);
        }
        if (usable.isEmpty() || usable.size() > MAX_KEYS) {
            throw new ParseException(
                    "it has " + usable.size() + " signing keys of type EC, or RSA with at least " + MIN_RSA_BITS
                            + " bits, and needs 1 to " + MAX_KEYS,
                    0);
        }
        return List.copyOf(usable);
    }

    private static Optional<JWK> signingKey(Map<String, Object> entry) {
        try {
            JWK key = JWK.parse(entry);
            // The library parses keys on curves with which it cannot verify.
            boolean isStrong = (key instanceof ECKey ec && ECKey.SUPPORTED_CURVES.contains(ec.getCurve()))
                    || (key instanceof RSAKey && key.size() >= MIN_RSA_BITS);
            boolean signs = key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE);
            return isStrong && signs ? Optional.of(key.toPublicJWK()) : Optional.empty();
        } catch (ParseException | RuntimeException e) {
            // RFC 7517, section 5: a reader ignores the keys that it does not understand.
            return Optional.empty();
        }
    }

    /** Whether the issuer had no other key at the latest attempt. */
    boolean isCurrent() {
        return fetch > 0 && problem.isEmpty();
    }

    boolean has(String keyId) {
        return keys.stream().anyMatch(key -> keyId.equals(key.getKeyID()));
    }

    boolean verifies(SignedJWT token) {
        return keys.stream().anyMatch(key -> fits(key, token.getHeader()) && verifies(key, token));
    }

    private static boolean verifies(JWK key, SignedJWT token) {
        try {
            return token.verify(key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey()));
        } catch (JOSEException e) {
            // The algorithm is for another curve.
            return false;
        }
    }

    private static boolean fits(JWK key, JWSHeader header) {
        return key.getKeyType().equals(KeyType.forAlgorithm(header.getAlgorithm()))
                && (key.getAlgorithm() == null || key.getAlgorithm().equals(header.getAlgorithm()))
                && (key.getKeyID() == null
                        || header.getKeyID() == null
                        || key.getKeyID().equals(header.getKeyID()));
    }
}
