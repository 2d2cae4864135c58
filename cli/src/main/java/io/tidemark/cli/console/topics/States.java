package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.topic.PartitionState;

/** The words for the state of a partition, and of a topic whose worst partition is in it. */
final class States {
    private States() {}

    static Status status(PartitionState state) {
        return switch (state) {
            case OFFLINE -> Status.bad("Offline");
            case UNDER_MIN_ISR -> Status.bad("Under min ISR");
            case UNDER_REPLICATED -> Status.warning("Under-replicated");
            case REASSIGNING -> Status.busy("Moving");
            case OK -> Status.good("Healthy");
        };
    }

    /** What it means to clients. */
    static String effect(PartitionState state) {
        return switch (state) {
            case OFFLINE ->
                "No leader: nothing can be read or written until a broker with an eligible replica is back.";
            case UNDER_MIN_ISR -> "Too few replicas are in sync: nothing is committed until a missing one is back.";
            case UNDER_REPLICATED -> "A replica is out of sync. It rejoins once its broker runs and has caught up.";
            case REASSIGNING -> "A move is adding or removing replicas. Reads and writes go on.";
            case OK -> "";
        };
    }
}
