package io.tidemark.model;

import io.tidemark.runtime.Randomness;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The 128-bit identity of a topic: a topic that is deleted and created again under its old name has a new one. */
public record TopicId(long high, long low) implements Comparable<TopicId> {
    /** The value of six bits that URL-safe base64 writes as a dash. */
    private static final int BASE64_DASH = 62;

    /**
     * A new random id that Kafka clients can use, whatever replaces its low half: it is not one of the reserved ids 0 and 1, and its
     * base64 form does not start with a dash, which command-line tools would read as an option (KAFKA-13741).
     */
    public static TopicId random(Randomness randomness) {
        long high = randomness.nextLong();
        boolean isUnusable = high == 0 || high >>> 58 == BASE64_DASH;
        return new TopicId(isUnusable ? high ^ Long.MIN_VALUE : high, randomness.nextLong());
    }

    /** The id with the same 128 bits. */
    public static TopicId of(UUID uuid) {
        return new TopicId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }

    /** The same 128 bits, as the Kafka protocol carries them. */
    public UUID toUuid() {
        return new UUID(high, low);
    }

    /** Reads the 32 hexadecimal digits that {@link #toString()} writes; throws {@link IllegalArgumentException} on others. */
    public static TopicId parse(String text) {
        if (text.length() != 32) {
            throw new IllegalArgumentException("a topic id has 32 hexadecimal digits, not " + text);
        }
        return new TopicId(HexFormat.fromHexDigitsToLong(text, 0, 16), HexFormat.fromHexDigitsToLong(text, 16, 32));
    }

    @Override
    public int compareTo(TopicId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    // Written out, because the generated methods use method handles, which are slow unless fully inlined.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicId that && high == that.high && low == that.low;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }

    @Override
    public String toString() {
        // In one array, because each fetch of a follower carries this text.
        byte[] digits = new byte[32];
        for (int i = 0; i < 16; i++) {
            int shift = 60 - 4 * i;
            digits[i] = (byte) HexFormat.of().toLowHexDigit((int) (high >>> shift));
            digits[16 + i] = (byte) HexFormat.of().toLowHexDigit((int) (low >>> shift));
        }
        return new String(digits, StandardCharsets.US_ASCII);
    }
}
