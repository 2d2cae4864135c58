package io.tidemark.cli.serde;

/**
 * Symbols to find in a stream of them. It uses Knuth-Morris-Pratt, whose time is linear for any input: a search cannot be stopped inside
 * a record. Immutable.
 */
final class Sequence {
    private final int[] wanted;

    /** At i, the length of the longest proper prefix of the first i + 1 symbols that is also their suffix. */
    private final int[] borders;

    /** @param wanted not empty */
    Sequence(int[] wanted) {
        this.wanted = wanted.clone();
        borders = new int[wanted.length];
        for (int i = 1; i < wanted.length; i++) {
            borders[i] = extend(borders[i - 1], wanted[i]);
        }
    }

    int first() {
        return wanted[0];
    }

    int length() {
        return wanted.length;
    }

    /** Given how many symbols match at the end of the stream, returns how many do after the next. */
    int extend(int matched, int next) {
        int length = matched;
        while (length > 0 && wanted[length] != next) {
            length = borders[length - 1];
        }
        return wanted[length] == next ? length + 1 : 0;
    }
}
