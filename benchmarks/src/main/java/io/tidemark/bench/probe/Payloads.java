package io.tidemark.bench.probe;

import java.util.ArrayList;
import java.util.List;

/** 1,000 different values of capital letters, the same in each run. */
final class Payloads {
    private static final int VALUES = 1_000;
    private static final int LETTERS = 26;
    /** Of Knuth's 64-bit linear congruential generator. */
    private static final long MULTIPLIER = 6364136223846793005L;

    private static final long INCREMENT = 1442695040888963407L;

    private Payloads() {}

    static List<byte[]> of(int sizeBytes) {
        List<byte[]> values = new ArrayList<>();
        long state = sizeBytes;
        while (values.size() < VALUES) {
            byte[] value = new byte[sizeBytes];
            for (int i = 0; i < sizeBytes; i++) {
                state = state * MULTIPLIER + INCREMENT;
                value[i] = (byte) ('A' + (state >>> 33) % LETTERS);
            }
            values.add(value);
        }
        return values;
    }
}
