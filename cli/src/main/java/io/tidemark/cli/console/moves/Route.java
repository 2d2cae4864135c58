package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.model.PartitionMove;
import java.util.List;

/** A move's partition and its replicas before and after, for the template {@code move-cells}. */
record Route(String partition, Link topic, List<Replica> from, List<Replica> to) {
    /** @param isChanged whether the move drops it from the origin, or adds it to the target */
    record Replica(int broker, boolean isChanged) {}

    static Route of(PartitionMove move) {
        return new Route(
                PartitionName.of(move.partition()),
                Section.topic(move.partition().topic()),
                replicas(move.from(), move.removing()),
                replicas(move.to(), move.adding()));
    }

    private static List<Replica> replicas(List<Integer> brokers, List<Integer> changed) {
        return brokers.stream().map(id -> new Replica(id, changed.contains(id))).toList();
    }
}
