package io.tidemark.groups;

import java.util.Collections;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The links of the cluster, as far as they concern groups.
 *
 * @param version differs after each change of a link, or of a topic that had a {@link Topics.Mirror}
 */
public record Links(SortedMap<String, Scope> byName, long version) {
    public static final Links NONE = new Links(Collections.emptySortedMap(), 0);

    /** The names that a link copies. Thread-safe. */
    public record Scope(Predicate<String> hasGroup, Predicate<String> hasTopic) {}

    boolean copies(String link, String group) {
        Scope scope = byName.get(link);
        return scope != null && scope.hasGroup().test(group);
    }
}
