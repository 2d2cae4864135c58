package io.tidemark.tiering.format;

import java.util.List;
import java.util.function.ToLongFunction;

/** Binary search in ranges of offsets. */
final class Offsets {
    private Offsets() {}

    /** The index of the first range that ends above the offset; the size of the list if there is none. */
    static <T> int firstEndingAbove(List<T> ranges, ToLongFunction<T> end, long offset) {
        int low = 0;
        int high = ranges.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (end.applyAsLong(ranges.get(middle)) <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
