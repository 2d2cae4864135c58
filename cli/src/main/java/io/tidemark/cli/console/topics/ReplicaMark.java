package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.partition.ReplicaRole;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One replica in the map of partitions. Pure.
 *
 * @param notes what is written after the symbol of its kind
 * @param lag in records; empty if it is not known or not worth showing
 * @param description all of it in words
 */
record ReplicaMark(Kind kind, List<Note> notes, String lag, String description) {
    /** Under load a follower that is in sync is nearly always some records behind, for a shorter time than this. */
    static final Duration NOTABLE_LAG = Duration.ofSeconds(2);

    /** A replica is of one kind. */
    enum Kind {
        LEADER("L", "leader"),
        IN_SYNC("S", "in sync"),
        LAGGING("!", "lagging"),
        COPYING("C", "copying"),
        OFFLINE("X", "offline");

        private final String symbol;
        private final String label;

        Kind(String symbol, String label) {
            this.symbol = symbol;
            this.label = label;
        }

        String symbol() {
            return symbol;
        }

        String label() {
            return label;
        }

        String style() {
            return Output.word(this);
        }
    }

    /** What can be true of a replica of any kind. */
    enum Note {
        PREFERRED("*", "preferred leader"),
        ADDING("+", "being added"),
        REMOVING("−", "being removed"),
        ELIGIBLE("e", "eligible: has all committed records");

        private final String symbol;
        private final String label;

        Note(String symbol, String label) {
            this.symbol = symbol;
            this.label = label;
        }

        String symbol() {
            return symbol;
        }

        String label() {
            return label;
        }
    }

    /** @param lag as the leader reports it, if it does */
    static ReplicaMark of(Metadata.Partition partition, int broker, boolean isLive, @Nullable FollowerLag lag) {
        Kind kind = isLive ? kind(ReplicaRole.of(partition, broker)) : Kind.OFFLINE;
        List<Note> notes = notes(partition, broker);
        List<String> words = new ArrayList<>(List.of(kind.label));
        notes.forEach(note -> words.add(note.label));
        String records = "";
        if (lag != null && isNotable(kind, lag)) {
            records = Units.count(lag.offsets());
            words.add(Figures.count(lag.offsets(), "record") + " (" + Units.bytes(lag.bytes()) + ", "
                    + Units.seconds(lag.millis() / 1000) + ") behind");
        }
        return new ReplicaMark(kind, notes, records, "Broker " + broker + ": " + String.join(", ", words));
    }

    private static Kind kind(ReplicaRole role) {
        return switch (role) {
            case LEADER -> Kind.LEADER;
            case IN_SYNC -> Kind.IN_SYNC;
            case ADDING -> Kind.COPYING;
            case ELIGIBLE, OUT_OF_SYNC -> Kind.LAGGING;
        };
    }

    private static List<Note> notes(Metadata.Partition partition, int broker) {
        List<Note> notes = new ArrayList<>();
        if (partition.replicas().getFirst() == broker) {
            notes.add(Note.PREFERRED);
        }
        if (partition.adding().contains(broker)) {
            notes.add(Note.ADDING);
        }
        if (partition.removing().contains(broker)) {
            notes.add(Note.REMOVING);
        }
        if (partition.eligible().contains(broker)) {
            notes.add(Note.ELIGIBLE);
        }
        return notes;
    }

    /** A new leader assumes that a replica that is offline lacks the whole log, so that figure would mislead. */
    private static boolean isNotable(Kind kind, FollowerLag lag) {
        return lag.offsets() > 0
                && switch (kind) {
                    case LAGGING, COPYING -> true;
                    case IN_SYNC -> lag.millis() >= NOTABLE_LAG.toMillis();
                    case LEADER, OFFLINE -> false;
                };
    }
}
