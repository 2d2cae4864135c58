package io.tidemark.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** An issuer of tokens for the tests of any module. It signs with the JDK alone, so it shares no code with the broker. Thread-safe. */
public final class TestIssuer {
    public static final String ISSUER = "https://issuer.example.net/realm";
    public static final String AUDIENCE = "tidemark";

    private final LongSupplier wallMs;
    private final List<Key> published = new CopyOnWriteArrayList<>();
    private final List<String> issued = new CopyOnWriteArrayList<>();

    /** A key pair with its id. */
    public record Key(String id, KeyPair pair) {
        /** @param type RSA or EC */
        public static Key generate(String id, String type) {
            try {
                KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
                generator.initialize(type.equals("RSA") ? 2048 : 256);
                return new Key(id, generator.generateKeyPair());
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Without "use" and "alg", which many issuers leave out. */
        public String json() {
            if (pair.getPublic() instanceof RSAPublicKey rsa) {
                return "{\"kty\":\"RSA\",\"kid\":\"%s\",\"n\":\"%s\",\"e\":\"AQAB\"}"
                        .formatted(id, unsigned(rsa.getModulus(), 256));
            }
            var point = ((ECPublicKey) pair.getPublic()).getW();
            return "{\"kty\":\"EC\",\"kid\":\"%s\",\"crv\":\"P-256\",\"x\":\"%s\",\"y\":\"%s\"}"
                    .formatted(id, unsigned(point.getAffineX(), 32), unsigned(point.getAffineY(), 32));
        }

        String algorithm() {
            return pair.getPublic() instanceof RSAPublicKey ? "RS256" : "ES256";
        }
    }

    public TestIssuer(LongSupplier wallMs, Key first) {
        this.wallMs = wallMs;
        published.add(first);
    }

    /** Publishes the key, and signs with it from now on. */
    public void rotateTo(Key key) {
        published.add(key);
    }

    public void withdrawOldKeys() {
        Key newest = key();
        published.removeIf(key -> !key.equals(newest));
    }

    public Key key() {
        return published.get(published.size() - 1);
    }

    public String keySet() {
        return published.stream().map(Key::json).collect(Collectors.joining(",", "{\"keys\":[", "]}"));
    }

    /** Every token so far. */
    public List<String> issued() {
        return List.copyOf(issued);
    }

    /** @param changes pairs of a claim's name and its value as JSON; an empty value removes the claim */
    public String claims(String subject, long lifeSeconds, String... changes) {
        long now = wallMs.getAsLong() / 1000;
        Map<String, String> claims = new LinkedHashMap<>();
        claims.put("iss", '"' + ISSUER + '"');
        claims.put("aud", "[\"account\",\"" + AUDIENCE + "\"]");
        claims.put("sub", '"' + subject + '"');
        claims.put("iat", Long.toString(Math.min(now, now + lifeSeconds)));
        claims.put("exp", Long.toString(now + lifeSeconds));
        for (int i = 0; i < changes.length; i += 2) {
            claims.put(changes[i], changes[i + 1]);
        }
        return claims.entrySet().stream()
                .filter(claim -> !claim.getValue().isEmpty())
                .map(claim -> '"' + claim.getKey() + "\":" + claim.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** @param changes as for {@link #claims} */
    public String token(String subject, long lifeSeconds, String... changes) {
        return sign(key(), claims(subject, lifeSeconds, changes));
    }

    public String sign(Key key, String claims) {
        return sign(key, key.algorithm(), claims);
    }

    /** @param algorithm RS256, ES256, none, or HS256 with the public key as the secret */
    public String sign(Key key, String algorithm, String claims) {
        String header = "{\"alg\":\"%s\",\"typ\":\"at+jwt\",\"kid\":\"%s\"}".formatted(algorithm, key.id());
        String signed = encode(header.getBytes(UTF_8)) + "." + encode(claims.getBytes(UTF_8));
        try {
            String token = signed + "." + encode(signature(key, algorithm, signed.getBytes(UTF_8)));
            issued.add(token);
            return token;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Tokens that a broker must refuse, by a part of the reason that it gives. */
    public Map<String, String> badTokens(String subject) {
        String good = claims(subject, 600);
        Map<String, String> bad = new LinkedHashMap<>();
        bad.put("the token expired at", token(subject, -60));
        bad.put("the token is not signed", sign(key(), "none", good));
        bad.put("algorithm \"HS256\" is none of", sign(key(), "HS256", good));
        bad.put("signed by no key", sign(Key.generate("foreign", "EC"), good));
        bad.put("signature is wrong", sign(Key.generate(key().id(), "EC"), good));
        bad.put("audience \"[billing]\" is not", token(subject, 600, "aud", "\"billing\""));
        bad.put("issuer \"https://other\" is not", token(subject, 600, "iss", "\"https://other\""));
        bad.put("is a broker's name", token("broker-1", 600));
        bad.put("not a well-formed JWT", "an-opaque-token");
        return bad;
    }

    private static byte[] signature(Key key, String algorithm, byte[] signed) throws GeneralSecurityException {
        if (algorithm.equals("none")) {
            return new byte[0];
        }
        if (algorithm.equals("HS256")) {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.pair().getPublic().getEncoded(), "HmacSHA256"));
            return mac.doFinal(signed);
        }
        Signature signature =
                Signature.getInstance(algorithm.equals("RS256") ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
        signature.initSign(key.pair().getPrivate());
        signature.update(signed);
        return signature.sign();
    }

    private static String unsigned(BigInteger number, int bytes) {
        String hex = number.toString(16);
        return encode(HexFormat.of().parseHex("0".repeat(2 * bytes - hex.length()) + hex));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
