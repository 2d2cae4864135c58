package io.tidemark.sim.check;

import io.tidemark.model.Member;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** A set of broker ids as the bits of a {@code long}, since each committed batch has several that change with every state. */
final class BrokerBits {
    private static final int HIGHEST_ID = Long.SIZE - 1;

    private BrokerBits() {}

    static long of(int brokerId) {
        if (brokerId < 0 || brokerId > HIGHEST_ID) {
            throw new IllegalArgumentException("broker id " + brokerId + " is not within 0 to " + HIGHEST_ID);
        }
        return 1L << brokerId;
    }

    static long of(List<Member> members) {
        long brokers = 0;
        for (Member member : members) {
            brokers |= of(member.brokerId());
        }
        return brokers;
    }

    static long filter(long brokers, IntPredicate isKept) {
        long kept = 0;
        for (long left = brokers; left != 0; left &= left - 1) {
            if (isKept.test(Long.numberOfTrailingZeros(left))) {
                kept |= Long.lowestOneBit(left);
            }
        }
        return kept;
    }

    static IntStream ids(long brokers) {
        return IntStream.rangeClosed(0, HIGHEST_ID).filter(id -> (brokers & of(id)) != 0);
    }
}
