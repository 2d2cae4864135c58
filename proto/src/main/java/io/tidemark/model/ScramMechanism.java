package io.tidemark.model;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** A SCRAM mechanism, with the functions of RFC 5802, section 2.2. */
public enum ScramMechanism {
    SCRAM_SHA_256(256),
    SCRAM_SHA_512(512);

    private final int bits;

    ScramMechanism(int bits) {
        this.bits = bits;
    }

    /** The mechanism with that {@link #saslName}. */
    public static Optional<ScramMechanism> named(String saslName) {
        return Stream.of(values())
                .filter(each -> each.saslName().equals(saslName))
                .findFirst();
    }

    /** Such as {@code SCRAM-SHA-256}. */
    public String saslName() {
        return "SCRAM-SHA-" + bits;
    }

    /** The length of a hash, a key and a proof. */
    public int keyBytes() {
        return bits / Byte.SIZE;
    }

    /** H. */
    public byte[] hash(byte[] data) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(data);
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** HMAC; the key must not be empty. */
    public byte[] hmac(byte[] key, byte[] data) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** Hi, which takes milliseconds. As in Kafka, the password is hashed as UTF-8, without SASLprep. */
    public byte[] saltedPassword(char[] password, byte[] salt, int iterations) {
        PBEKeySpec spec = new PBEKeySpec(password, salt, iterations, bits);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        } finally {
            spec.clearPassword();
        }
    }

    private IllegalStateException unsupported(GeneralSecurityException cause) {
        return new IllegalStateException("this JVM does not support " + saslName(), cause);
    }
}
