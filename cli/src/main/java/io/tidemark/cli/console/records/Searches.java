package io.tidemark.cli.console.records;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The searches of a console, by id. Thread-safe. */
final class Searches {
    /** A further one replaces the one that no page has asked for longest. */
    static final int MAX_KEPT = 16;

    private record Entry(Map<String, String> parameters, Search search) {}

    /** The one that was asked for last is last. */
    private final Map<Long, Entry> entries = new LinkedHashMap<>();

    private long lastId;

    /** Returns the id of a search with these parameters: of one that is under way, or else of a new one. */
    synchronized long add(Map<String, String> parameters, Search search) {
        for (Map.Entry<Long, Entry> each : entries.entrySet()) {
            if (each.getValue().parameters().equals(parameters)
                    && each.getValue().search().isUnderWay()) {
                return each.getKey();
            }
        }
        if (entries.size() == MAX_KEPT) {
            Iterator<Entry> idlest = entries.values().iterator();
            idlest.next().search().stop();
            idlest.remove();
        }
        entries.put(++lastId, new Entry(parameters, search));
        return lastId;
    }

    /** Empty if it is no longer kept, or has other parameters, as in an address that was edited. */
    synchronized Optional<Search> find(long id, Predicate<Map<String, String>> hasParameters) {
        Entry entry = entries.get(id);
        if (entry == null || !hasParameters.test(entry.parameters())) {
            return Optional.empty();
        }
        entries.remove(id);
        entries.put(id, entry);
        return Optional.of(entry.search());
    }
}
