package io.tidemark.cli.console.moves;

import io.tidemark.cli.support.Output;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The goals of {@code tidemark reassign plan}, as the form explains them. */
enum Goal {
    REBALANCE("Rebalance", "Even out replicas, bytes and leaders, and repair racks."),
    LEADERS("Balance leaders", "Even out preferred leaders. No data is copied."),
    ADD_BROKER("Fill new brokers", "Move a fair share of replicas to these brokers.", "Brokers to fill", "4,5"),
    DECOMMISSION(
            "Empty brokers", "Move every replica off these brokers, which may be down.", "Brokers to empty", "2,3"),
    REPLACE("Replace a broker", "Move all replicas of one broker to another.", "OLD=NEW, separated by spaces", "2=7"),
    REPAIR_RACKS("Repair racks", "Spread each partition over as many racks as it can use."),
    SET_RF(
            "Set replication factor",
            "Add or drop replicas of these topics.",
            "TOPIC=FACTOR, separated by spaces",
            "orders=3 clicks=2"),
    MOVE(
            "Move partitions",
            "Assign exactly these replicas. The first is the preferred leader.",
            "TOPIC/PARTITION=BROKERS, separated by spaces",
            "orders/0=1,2,3 orders/1=2,3,4");

    private final String label;
    private final String explanation;
    private final String argumentLabel;
    private final String example;

    record Argument(String label, String example) {}

    Goal(String label, String explanation) {
        this(label, explanation, "", "");
    }

    Goal(String label, String explanation, String argumentLabel, String example) {
        this.label = label;
        this.explanation = explanation;
        this.argumentLabel = argumentLabel;
        this.example = example;
    }

    static Optional<Goal> find(String word) {
        return Arrays.stream(values()).filter(goal -> goal.word().equals(word)).findAny();
    }

    /** On the command line; also the name of the field that has its arguments. */
    String word() {
        return Output.word(this);
    }

    String label() {
        return label;
    }

    String explanation() {
        return explanation;
    }

    @Nullable
    Argument argument() {
        return example.isEmpty() ? null : new Argument(argumentLabel, example);
    }

    boolean takesObjective() {
        return this == REBALANCE || this == ADD_BROKER;
    }
}
