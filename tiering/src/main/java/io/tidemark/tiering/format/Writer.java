package io.tidemark.tiering.format;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.regex.Matcher;

/**
 * Who puts an object: one leader in one epoch. A higher writer fences all lower ones. Its text has a fixed width and sorts as it does.
 *
 * @param nonce tells apart the writers of one epoch; like the other numbers, not negative
 */
public record Writer(int generation, int leaderEpoch, long nonce) implements Comparable<Writer> {
    static final String PATTERN = "(\\d{10})-(\\d{10})-([0-7][0-9a-f]{15})";

    private static final Comparator<Writer> ORDER = Comparator.comparingInt(Writer::generation)
            .thenComparingInt(Writer::leaderEpoch)
            .thenComparingLong(Writer::nonce);

    /** The highest writer of a generation, which purges it. */
    public static Writer purging(int generation) {
        return new Writer(generation, Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /** From three groups of a match of {@link #PATTERN}; throws {@link NumberFormatException} for a number that is too large. */
    static Writer of(Matcher match, int firstGroup) {
        return new Writer(
                Integer.parseInt(match.group(firstGroup)),
                Integer.parseInt(match.group(firstGroup + 1)),
                Long.parseLong(match.group(firstGroup + 2), 16));
    }

    public boolean isPurging() {
        return equals(purging(generation));
    }

    public boolean isAbove(Writer other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(Writer other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return Digits.padded(generation, 10) + "-" + Digits.padded(leaderEpoch, 10) + "-"
                + HexFormat.of().toHexDigits(nonce);
    }
}
