package io.tidemark.cli.console.change;

import io.tidemark.cli.support.CommandLines;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.ReadsBatch;
import io.tidemark.cli.support.SelectsTopics;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Runs commands of the command line in this process, on the console's cluster, so that their logic and their checks exist once. */
public final class CommandRunner {
    private final CommandLines commandLines;
    private final Supplier<Map<String, String>> connection;

    /** How a command ended, what it printed, what it wanted confirmed, and the topics of a {@link SelectsTopics}. */
    public record Result(
            int exitCode, String out, String err, List<Confirmation.Question> questions, List<String> topics) {
        static Result failed(int exitCode, String message) {
            return new Result(exitCode, "", message, List.of(), List.of());
        }

        public boolean isOk() {
            return exitCode == ExitCode.OK;
        }

        /** All that it printed. */
        public List<String> lines() {
            return Stream.concat(out.lines(), err.lines()).toList();
        }
    }

    /** @param connection the options that name the profile, the brokers and the credentials at present */
    public CommandRunner(CommandLines commandLines, Supplier<Map<String, String>> connection) {
        this.commandLines = commandLines;
        this.connection = connection;
    }

    /** Blocks until the command ends. Only {@link Changes} may run one that changes the cluster. */
    public Result run(Invocation invocation) {
        return run(invocation, () -> {});
    }

    /** @param onBatchDropped for a {@link ReadsBatch} */
    Result run(Invocation invocation, Runnable onBatchDropped) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine root = commandLines.create(invocation.command().getFirst());
        CommandSpec command = commandOf(root, invocation);
        if (command.userObject() instanceof ReadsBatch reader) {
            reader.onBatchDropped(onBatchDropped);
        }
        int exitCode;
        try {
            exitCode = root.setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute(connected(invocation).words().toArray(String[]::new));
        } catch (OutOfMemoryError e) {
            // One large array could not be allocated. The page must still show how far the command got.
            exitCode = ExitCode.FAILED;
            err.append("the command ran out of memory, and may have done more than it printed; ")
                    .append("start the console with a larger heap, such as TIDEMARK_HEAP_OPTS=-Xmx1g");
        }
        List<String> topics =
                command.userObject() instanceof SelectsTopics selection ? selection.selectedTopics() : List.of();
        return new Result(exitCode, out.toString(), err.toString(), Confirmation.questionsOf(command), topics);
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
