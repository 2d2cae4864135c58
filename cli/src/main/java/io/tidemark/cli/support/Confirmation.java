package io.tidemark.cli.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Lets a person think again; mixed into each destructive command. Asks on standard error, and only at a terminal.
 * What is not confirmed fails the command with {@link ExitCode#REFUSED}.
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
            description = "the name that the confirmation prompt asks for; default: prompt")
    private @Nullable String confirmedName;

    /**
     * Goes on with {@code --yes}, or if the person answers yes.
     *
     * @param question what will happen
     * @param refusal what otherwise is not done
     */
    public void require(String question, String refusal) {
        if (!yes && !typed(List.of(question), " Continue? [y/N] ").matches("(?i)y|yes")) {
            throw refused(refusal, "enter y at the prompt, or use --yes in scripts");
        }
    }

    /** Goes on with {@code --yes}, or if {@code name} is typed back; never if {@code --confirm-name} says another. */
    public void require(String name, String question, String refusal) {
        require(name, List.of(question), refusal);
    }

    /** The same with a question of several lines. */
    public void require(String name, List<String> question, String refusal) {
        if ((!yes || confirmedName != null) && !isTypedBack(name, question)) {
            throw refused(refusal, "type " + name + " at the prompt, or use --yes or --confirm-name in scripts");
        }
    }

    /** Goes on only if {@code name} is typed back or given by {@code --confirm-name}: {@code --yes} is not enough. */
    public void requireName(String name, String question, String refusal) {
        if (!isTypedBack(name, List.of(question))) {
            throw refused(
                    refusal, "type " + name + " at the prompt, or use --confirm-name in scripts; --yes is not enough");
        }
    }

    /** A name with control characters is typed as it is shown. */
    private boolean isTypedBack(String name, List<String> question) {
        String given = confirmedName == null ? typed(question, " Type " + name + " to continue: ") : confirmedName;
        return Printable.of(name).equals(Printable.of(given));
    }

    /** Empty if nobody can be asked. */
    private String typed(List<String> question, String prompt) {
        if (yes || !Terminals.current().input() || !Terminals.current().error()) {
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

    private static CommandFailure refused(String refusal, String next) {
        return new CommandFailure(ExitCode.REFUSED, refusal + ": not confirmed", next);
    }
}
