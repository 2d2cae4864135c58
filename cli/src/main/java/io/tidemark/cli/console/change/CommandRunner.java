package io.tidemark.cli.console.change;

import io.tidemark.cli.support.CommandLines;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Runs commands of the command line in this process, on the console's cluster, so that their logic and their checks exist once. */
public final class CommandRunner {
    private final CommandLines commandLines;
    private final Supplier<Map<String, String>> connection;

    /** How a command ended, what it printed, and what it wanted confirmed. */
    public record Result(int exitCode, String out, String err, List<Confirmation.Question> questions) {
        static Result failed(int exitCode, String message) {
            return new Result(exitCode, "", message, List.of());
        }

        public boolean isOk() {
            return exitCode == ExitCode.OK;
        }

        /** All that it printed. */
        public List<String> lines() {
            return (out + err).lines().toList();
        }
    }

    /** @param connection the options that name the profile, the brokers and the credentials at present */
    public CommandRunner(CommandLines commandLines, Supplier<Map<String, String>> connection) {
        this.commandLines = commandLines;
        this.connection = connection;
    }

    /** Blocks until the command ends. Only {@link Changes} may run one that changes the cluster. */
    public Result run(Invocation invocation) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine root = commandLines.create(invocation.command().get(0));
        int exitCode;
        try {
            exitCode = root.setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute(connected(invocation).words().toArray(String[]::new));
        } catch (OutOfMemoryError e) {
            // One large array could not be allocated. The page must still show that the command has ended.
            return Result.failed(
                    ExitCode.FAILED,
                    "the command ran out of memory; start the console with a larger heap, such as TIDEMARK_HEAP_OPTS=-Xmx1g");
        }
        return new Result(
                exitCode, out.toString(), err.toString(), Confirmation.questionsOf(commandOf(root, invocation)));
    }

    /** What {@link #run} runs, for a shell. */
    public String line(Invocation invocation) {
        return connected(invocation).line();
    }

    /** What makes a command that a page suggests reach this cluster, and not that of the shell's current profile. */
    public String connectionOptions() {
        return Invocation.joined(connected(Invocation.of()).words());
    }

    private static CommandSpec commandOf(CommandLine root, Invocation invocation) {
        CommandLine command = root;
        for (String name : invocation.command()) {
            command = command.getCommandSpec().subcommands().getOrDefault(name, command);
        }
        return command.getCommandSpec();
    }

    private Invocation connected(Invocation invocation) {
        Invocation whole = invocation;
        for (Map.Entry<String, String> option : connection.get().entrySet()) {
            whole = whole.option(option.getKey(), option.getValue());
        }
        return whole;
    }
}
