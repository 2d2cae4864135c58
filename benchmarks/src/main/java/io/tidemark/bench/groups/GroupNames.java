package io.tidemark.bench.groups;

import java.util.stream.Stream;

/** Chooses the names of groups so that a given partition of the offsets topic stores them. Pure. */
public final class GroupNames {
    /** The default of both systems. */
    static final int PARTITIONS = 50;

    private GroupNames() {}

    /** An endless stream of distinct names. */
    static Stream<String> in(int partition, String prefix) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> prefix + "-" + i)
                .filter(name -> Math.abs(name.hashCode() % PARTITIONS) == partition);
    }

    public static String first(int partition, String prefix) {
        return in(partition, prefix).findFirst().orElseThrow();
    }
}
