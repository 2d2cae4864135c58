package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TxnMarker;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Transactions in a log that outlives its writers: what is at an offset follows from the offset. Each round of {@link #ROUND} has one
 * transaction of a producer that keeps its epoch (a, marker A), one of a producer whose markers raise it (b, marker B), and an ordinary record.
 */
final class ScriptedTransactions {
    private static final String ROUND = "abbaAb-B";
    private static final int ROUNDS_PER_ID = 1_000;
    private static final int KEYS = 23;

    private ScriptedTransactions() {}

    /** Appends what belongs at the end of the log. */
    static void appendNext(Log log, int leaderEpoch) {
        long offset = log.end().offset();
        long round = offset / ROUND.length();
        char role = role(offset);
        boolean keepsEpoch = Character.toLowerCase(role) == 'a';
        long producerId = keepsEpoch ? 1 : 2 + round / ROUNDS_PER_ID;
        int epoch = keepsEpoch ? 0 : (int) (round % ROUNDS_PER_ID);
        AppendResult result;
        if (role == '-') {
            result = log.appendAsLeader(CleanerRig.batch(entry(offset)), leaderEpoch);
        } else if (Character.isUpperCase(role)) {
            TxnMarker marker = TxnBatches.marker(producerId, keepsEpoch ? 0 : epoch + 1, commits(offset), round + 1);
            result = log.transactions().appendMarker(marker, TxnBatches.TIME_MS, leaderEpoch);
        } else {
            long earlier = ROUND.chars()
                    .limit(offset % ROUND.length())
                    .filter(each -> each == role)
                    .count();
            int sequence = (int) (earlier + (keepsEpoch ? 2 * round : 0));
            ByteBuffer batch = TxnBatches.data(producerId, epoch, sequence, entry(offset));
            long number = earlier == 0 ? round + 1 : TxnMarker.NO_NUMBER;
            result = log.transactions().append(batch, leaderEpoch, UnknownProducers.NEW_ONLY, number);
        }
        assertThat(result).as("append at %d", offset).isInstanceOf(AppendResult.Appended.class);
    }

    /** Of a log that begins at 0, with everything in it committed. */
    static void check(Log log, boolean compacted) {
        long end = log.end().offset();
        int inRound = (int) (end % ROUND.length());
        long stable = end - inRound + (inRound > ROUND.indexOf('A') ? ROUND.indexOf('b') : 0);
        assertThat(TxnBatches.lastStableOffset(log, end))
                .as("last stable offset")
                .isEqualTo(stable);
        NavigableMap<Long, String> committed = new TreeMap<>();
        for (long offset = 0; offset < stable; offset++) {
            if (!Character.isUpperCase(role(offset)) && commits(offset)) {
                committed.put(offset, entry(offset));
            }
        }
        NavigableMap<Long, String> read = TxnBatches.readCommitted(log, 0, end, 1 << 12);
        if (compacted) {
            TxnBatches.assertCompactionOf(read, committed, 0);
        } else {
            assertThat(read).isEqualTo(committed);
        }
    }

    private static char role(long offset) {
        return ROUND.charAt((int) (offset % ROUND.length()));
    }

    private static boolean commits(long offset) {
        long round = offset / ROUND.length();
        char producer = Character.toLowerCase(role(offset));
        return producer == '-' || (producer == 'a' ? round % 3 != 0 : round % 2 == 0);
    }

    private static String entry(long offset) {
        return "key " + offset % KEYS + "=" + offset;
    }
}
