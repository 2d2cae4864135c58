package io.tidemark.mirror.sync;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A union of {@link Names}. Pure; not thread-safe. */
final class NameSet {
    private final NavigableSet<String> literals = new TreeSet<>();
    /** None begins with another, so the one that includes a name is the last that is not above it. */
    private final NavigableSet<String> prefixes = new TreeSet<>();

    void add(Names names) {
        if (!names.isPrefix()) {
            literals.add(names.text());
        } else if (!includes(names)) {
            names.among(prefixes).toList().forEach(prefixes::remove);
            prefixes.add(names.text());
        }
    }

    /** What it has in common with these. */
    List<Names> intersect(Names names) {
        if (includes(names)) {
            return List.of(names);
        }
        Stream<Names> wider = names.among(prefixes).map(prefix -> new Names(prefix, true));
        return Stream.concat(wider, names.among(literals).map(Names::literal)).toList();
    }

    private boolean includes(Names names) {
        String prefix = prefixes.floor(names.text());
        return prefix != null && names.text().startsWith(prefix);
    }
}
