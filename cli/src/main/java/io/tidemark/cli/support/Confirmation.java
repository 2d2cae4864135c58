package io.tidemark.cli.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Lets a person think again; mixed into each destructive command. Asks on standard error, and only at a terminal.
 * What is not confirmed fails the command with {@link ExitCode#REFUSED}; if nobody could be asked, the question is printed as a warning.
 *
 * <p>A command calls it in a dry run too. It then prints the question as a warning and returns, so the caller must still leave out the change.
 */
public final class Confirmation {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = {"-y", "--yes"},
            description = "skip the confirmation prompt; default: prompt on a terminal, otherwise refuse")
    private boolean yes;

    @Option(
            names = "--confirm-name",
            paramLabel = "NAME",
            preprocessor = AttachedText.class,
            description = "the name that the confirmation prompt asks for; default: prompt")
    private @Nullable String confirmedName;

    private final List<Question> questions = new ArrayList<>();

    /** @param name what must be typed back; null if yes is enough */
    public record Question(List<String> lines, @Nullable String name) {
        /** As a dry run prints it. */
        public List<String> warnings() {
            return lines.stream().map(line -> Printable.of("warning: " + line)).toList();
        }
    }

    /** What a command that has ended needed confirmed or, in a dry run, would have. */
    public static List<Question> questionsOf(CommandSpec command) {
        return command.userObject() instanceof Confirmation confirmation
                ? List.copyOf(confirmation.questions)
                : command.mixins().values().stream()
                        .flatMap(mixin -> questionsOf(mixin).stream())
                        .toList();
    }

    /**
     * Goes on with {@code --yes}, or if the person answers yes.
     *
     * @param question what will happen
     * @param refusal what otherwise is not done
     */
    public void require(String question, String refusal) {
        if (needsAnswer(new Question(List.of(question), null))
                && !yes
                && !typed(List.of(question), " Continue? [y/N] ").matches("(?i)y|yes")) {
            throw refused(refusal, "enter y at the prompt, or use --yes in scripts");
        }
    }

    /** Goes on with {@code --yes}, or if {@code name} is typed back; never if {@code --confirm-name} says another. */
    public void require(String name, String question, String refusal) {
        require(name, List.of(question), refusal);
    }

    /** The same with a question of several lines. */
    public void require(String name, List<String> question, String refusal) {
        if (needsAnswer(new Question(question, name))
                && (!yes || confirmedName != null)
                && !isTypedBack(name, question)) {
            throw refused(refusal, "type " + name + " at the prompt, or use --yes or --confirm-name in scripts");
        }
    }

    /** Goes on only if {@code name} is typed back or given by {@code --confirm-name}: {@code --yes} is not enough. */
    public void requireName(String name, String question, String refusal) {
        if (needsAnswer(new Question(List.of(question), name)) && !isTypedBack(name, List.of(question))) {
            throw refused(
                    refusal, "type " + name + " at the prompt, or use --confirm-name in scripts; --yes is not enough");
        }
    }

    /** Records the question. A dry run prints it, and needs no answer. */
    private boolean needsAnswer(Question question) {
        questions.add(question);
        OptionSpec dryRun = command.commandLine().getCommandSpec().findOption("--dry-run");
        if (dryRun == null || !Boolean.TRUE.equals(dryRun.getValue())) {
            return true;
        }
        warn(question);
        return false;
    }

    private void warn(Question question) {
        PrintWriter err = command.commandLine().getErr();
        question.warnings().forEach(err::println);
        err.flush();
    }

    /** A name with control characters is typed as it is shown. */
    private boolean isTypedBack(String name, List<String> question) {
        if (confirmedName == null && !canAsk()) {
            // No answer must not pass for the empty name, which a group can have.
            return false;
        }
        String given = confirmedName == null ? typed(question, " Type " + name + " to continue: ") : confirmedName;
        return Printable.of(name).equals(Printable.of(given));
    }

    private boolean canAsk() {
        return !yes && Terminals.current().input() && Terminals.current().error();
    }

    /** Empty if nobody can be asked. */
    private String typed(List<String> question, String prompt) {
        if (!canAsk()) {
            return "";
        }
        PrintWriter err = command.commandLine().getErr();
        err.print(question.stream().map(Printable::of).collect(Collectors.joining("\n")) + Printable.of(prompt));
        err.flush();
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return line == null ? "" : line.strip();
        } catch (IOException e) {
            return "";
        }
    }

    /** Of the last question. */
    private CommandFailure refused(String refusal, String next) {
        if (!canAsk()) {
            warn(questions.getLast());
        }
        return new CommandFailure(ExitCode.REFUSED, refusal + ": not confirmed", next);
    }
}
