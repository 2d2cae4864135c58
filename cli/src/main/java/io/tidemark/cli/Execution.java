package io.tidemark.cli;

import io.tidemark.cli.profile.ProfileOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Runs a parsed command, and reports its failure. These are not lambdas, because Java archives none for an interface of picocli's
 * class-file version, and would generate them at each start.
 */
final class Execution implements IExecutionStrategy, IParameterExceptionHandler, IExecutionExceptionHandler {
    private final ProfileOptions profile;

    Execution(ProfileOptions profile) {
        this.profile = profile;
    }

    /** Every command starts here, so that none can miss the profile's checks. */
    @Override
    public int execute(ParseResult parsed) {
        Integer help = CommandLine.executeHelpRequest(parsed);
        if (help != null) {
            return help;
        }
        ParseResult last = parsed;
        while (last.hasSubcommand()) {
            last = last.subcommand();
        }
        try {
            profile.prepare(last);
        } catch (IOException | InterruptedException | RuntimeException e) {
            return Failures.report(e, last.commandSpec().commandLine());
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    @Override
    public int handleParseException(ParameterException failure, String[] arguments) {
        CommandLine command = failure.getCommandLine();
        PrintWriter err = command.getErr();
        String name = command.getCommandSpec().qualifiedName();
        err.println(Printable.of(name + ": " + failure.getMessage()));
        if (!CommandLine.UnmatchedArgumentException.printSuggestions(failure, err)) {
            err.println("  next: " + name + " --help");
        }
        err.flush();
        return ExitCode.USAGE;
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
        return Failures.report(failure, command);
    }
}
