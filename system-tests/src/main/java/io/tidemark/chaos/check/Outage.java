package io.tidemark.chaos.check;

import java.util.Comparator;
import java.util.Locale;

/**
 * What one fault cost the producers, on the partition that it hit hardest. Times are {@link #NEVER} if no record followed.
 *
 * @param nemesis its name and, if it struck several hosts, their number: {@code kill of 2}
 * @param nextAckMs from the fault to the first acknowledgement of a record that was sent after it
 * @param longestGapMs the longest time without an acknowledgement that began while the fault lasted
 * @param alone whether no other fault was in force meanwhile
 */
public record Outage(String nemesis, long nextAckMs, long longestGapMs, boolean alone) {
    /** The length of a wait that did not end. */
    public static final long NEVER = -1;

    /** Orders lengths, with {@link #NEVER} as the longest. */
    static final Comparator<Long> BY_LENGTH = Long::compareUnsigned;

    /** A length in seconds, for a person. */
    public static String text(long lengthMs) {
        return lengthMs == NEVER ? "never" : String.format(Locale.ROOT, "%.2f s", lengthMs / 1e3);
    }
}
