package io.tidemark.model;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tidemark.runtime.Randomness;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/** What a server keeps to verify a password (RFC 5802, section 3). It holds neither the password nor the salted password. Immutable. */
public final class ScramCredential {
    /** Also the default of Kafka's tools. */
    public static final int MIN_ITERATIONS = 4_096;

    public static final int MAX_ITERATIONS = 16_384;
    public static final int MAX_SALT_BYTES = 128;

    private static final int SALT_BITS = 130;

    private final ScramMechanism mechanism;
    private final int iterations;
    private final byte[] salt;
    private final byte[] storedKey;
    private final byte[] serverKey;

    /** Throws {@link IllegalArgumentException} for a value that is out of range. */
    public ScramCredential(ScramMechanism mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
        checkIterations(iterations);
        if (salt.length == 0 || salt.length > MAX_SALT_BYTES) {
            throw new IllegalArgumentException(
                    "the salt must have 1 to " + MAX_SALT_BYTES + " bytes, not " + salt.length);
        }
        if (storedKey.length != mechanism.keyBytes() || serverKey.length != mechanism.keyBytes()) {
            throw new IllegalArgumentException(
                    "the keys of " + mechanism.saslName() + " must have " + mechanism.keyBytes() + " bytes");
        }
        this.mechanism = mechanism;
        this.iterations = iterations;
        this.salt = salt.clone();
        this.storedKey = storedKey.clone();
        this.serverKey = serverKey.clone();
    }

    /** Hashes a password with a new salt. */
    public static ScramCredential ofPassword(
            ScramMechanism mechanism, char[] password, int iterations, Randomness randomness) {
        checkIterations(iterations);
        if (password.length == 0) {
            throw new IllegalArgumentException("the password is empty");
        }
        byte[] salt = saltFrom(randomBytes(randomness));
        return ofSaltedPassword(mechanism, iterations, salt, mechanism.saltedPassword(password, salt, iterations));
    }

    /** Derives the keys from a password that a client has hashed. */
    public static ScramCredential ofSaltedPassword(
            ScramMechanism mechanism, int iterations, byte[] salt, byte[] saltedPassword) {
        if (saltedPassword.length == 0) {
            throw new IllegalArgumentException("the salted password is empty");
        }
        byte[] clientKey = mechanism.hmac(saltedPassword, "Client Key".getBytes(US_ASCII));
        byte[] serverKey = mechanism.hmac(saltedPassword, "Server Key".getBytes(US_ASCII));
        return new ScramCredential(mechanism, iterations, salt, mechanism.hash(clientKey), serverKey);
    }

    /** 32 random bytes. */
    public static byte[] randomBytes(Randomness randomness) {
        ByteBuffer bytes = ByteBuffer.allocate(32);
        while (bytes.hasRemaining()) {
            bytes.putLong(randomness.nextLong());
        }
        return bytes.array();
    }

    /** A salt in the format of Kafka's Java client, 130 bits in base 36, so that its look does not reveal who made it. */
    public static byte[] saltFrom(byte[] entropy) {
        return new BigInteger(1, entropy)
                .shiftRight(entropy.length * Byte.SIZE - SALT_BITS)
                .toString(36)
                .getBytes(US_ASCII);
    }

    /** Throws {@link IllegalArgumentException} unless a credential may have that many. */
    public static void checkIterations(int iterations) {
        if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
            throw new IllegalArgumentException(
                    "iterations must be from " + MIN_ITERATIONS + " to " + MAX_ITERATIONS + ", not " + iterations);
        }
    }

    public ScramMechanism mechanism() {
        return mechanism;
    }

    public int iterations() {
        return iterations;
    }

    public byte[] salt() {
        return salt.clone();
    }

    public byte[] storedKey() {
        return storedKey.clone();
    }

    public byte[] serverKey() {
        return serverKey.clone();
    }

    /** Without salt and keys. */
    @Override
    public String toString() {
        return mechanism.saslName() + " with " + iterations + " iterations";
    }
}
