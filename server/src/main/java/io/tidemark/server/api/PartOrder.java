package io.tidemark.server.api;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The order of a request's parts, some of which have their results without reaching a handler. Holds nothing of the others.
 *
 * @param <R> one part's result
 */
public final class PartOrder<R> {
    /** Null in the usual case, in which all parts go to the handler. */
    private @Nullable Map<Integer, R> completed;

    private int parts;

    /** The next part goes to the handler. */
    public void accepted() {
        parts++;
    }

    /** The next part has its result already. */
    public void completed(R result) {
        if (completed == null) {
            completed = new HashMap<>();
        }
        completed.put(parts, result);
        parts++;
    }

    /** All results in the request's order; {@code results} are those of the accepted parts, in their order. */
    public List<R> merge(List<R> results) {
        return completed == null ? results : merge(results, Function.identity());
    }

    /** The same for results of another type. */
    public <V> List<R> merge(List<V> results, Function<V, R> convert) {
        Iterator<V> accepted = results.iterator();
        List<R> all = new ArrayList<>(parts);
        for (int i = 0; i < parts; i++) {
            R known = completed == null ? null : completed.get(i);
            all.add(known == null ? convert.apply(accepted.next()) : known);
        }
        return all;
    }
}
