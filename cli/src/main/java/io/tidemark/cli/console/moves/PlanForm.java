package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.support.Output;
import io.tidemark.client.reassign.Planner;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What was typed to ask for a plan: a goal, or the reassignment to roll back. The command checks it. Also the model of {@code plan-form}. */
record PlanForm(Request request) {
    static final int MAX_DETAIL = 80;

    private static final String DISK_LIMIT = "disk-limit";
    private static final String FEWER_RACKS = "allow-rack-reduction";
    private static final String FEWER_REPLICAS = "allow-rf-reduction";

    /** Named as their options. */
    private static final List<String> SELECTION = List.of("topics", "exclude", "max-moves", "max-bytes");

    record Choice(Goal goal, boolean isChosen, FieldValue typed) {}

    record Objective(String word, String label, boolean isChosen) {}

    /** Without its file. */
    Invocation command() {
        if (isRollback()) {
            return withRules(Invocation.of("reassign", "rollback").argument(rollback()));
        }
        Invocation command = Invocation.of("reassign", "plan").argument(request.text("goal"));
        for (String word : arguments()) {
            command = command.argument(word);
        }
        for (String name : SELECTION) {
            command = command.optionIfGiven("--" + name, request.text(name));
        }
        if (goal().filter(Goal::takesObjective).isPresent()) {
            command = command.optionIfGiven("--objective", request.text("objective"));
        }
        if (goal().equals(Optional.of(Goal.DECOMMISSION)) && allowsFewerReplicas()) {
            command = command.flag("--" + FEWER_REPLICAS);
        }
        return withRules(command);
    }

    /** Adds the rules under which the plan is made, since {@code apply} checks them again. */
    Invocation withRules(Invocation command) {
        Invocation limited = command.optionIfGiven("--" + DISK_LIMIT, request.text(DISK_LIMIT));
        return allowsFewerRacks() ? limited.flag("--" + FEWER_RACKS) : limited;
    }

    /** A space beside a comma or an equals sign separates nothing. */
    private List<String> arguments() {
        String typed = goal().map(goal -> request.text(goal.word())).orElse("");
        String joined = typed.replaceAll("\\s+", " ").strip().replaceAll(" ?([,=]) ?", "$1");
        return joined.isEmpty() ? List.of() : List.of(joined.split(" ", -1));
    }

    private Optional<Goal> goal() {
        return Goal.find(request.text("goal"));
    }

    String title() {
        return isRollback()
                ? "Roll back " + rollback()
                : goal().map(Goal::label).orElse("Unknown goal");
    }

    /** The arguments and options, which tell plans of one goal apart. */
    String detail() {
        String all = Stream.concat(arguments().stream(), command().options().stream())
                .collect(Collectors.joining(" "));
        return all.length() <= MAX_DETAIL ? all : all.substring(0, MAX_DETAIL) + "…";
    }

    String rollback() {
        return request.text("rollback");
    }

    boolean isRollback() {
        return !rollback().isEmpty();
    }

    Link action() {
        return MoveLinks.makePlan(rollback());
    }

    List<Choice> choices() {
        Goal chosen = goal().orElse(Goal.REBALANCE);
        return Arrays.stream(Goal.values())
                .map(goal -> new Choice(goal, goal == chosen, new FieldValue(request.text(goal.word()))))
                .toList();
    }

    /** The first is the command's default. */
    List<Objective> objectives() {
        return List.of(
                objective(Planner.Objective.BYTES, "Replicas and bytes"),
                objective(Planner.Objective.COUNT, "Replicas, moving the smallest"),
                objective(Planner.Objective.LOAD, "Produce rate, measured for 10 s"));
    }

    private Objective objective(Planner.Objective objective, String label) {
        String word = Output.word(objective);
        return new Objective(word, label, word.equals(request.text("objective")));
    }

    Map<String, FieldValue> fields() {
        return request.form(
                Stream.concat(SELECTION.stream(), Stream.of(DISK_LIMIT)).toArray(String[]::new));
    }

    boolean allowsFewerRacks() {
        return request.flag(FEWER_RACKS);
    }

    boolean allowsFewerReplicas() {
        return request.flag(FEWER_REPLICAS);
    }

    /** What is in effect must not be folded away. */
    boolean showsLimits() {
        return Stream.of("rollback", "max-moves", "max-bytes", DISK_LIMIT, FEWER_RACKS)
                .anyMatch(request::flag);
    }
}
