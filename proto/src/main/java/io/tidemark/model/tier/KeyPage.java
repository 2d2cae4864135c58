package io.tidemark.model.tier;

import java.util.List;

/**
 * A part of a listing of a bucket. It may be empty although more follows.
 *
 * @param next the key after which to continue; empty at the end
 */
public record KeyPage<T>(List<T> items, String next) {
    public KeyPage {
        items = List.copyOf(items);
    }
}
