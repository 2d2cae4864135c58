package io.tidemark.cli.support;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.record.InvalidBatchException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import picocli.CommandLine;

/** How a command that failed ends: one line that says what, one that says what to do, and the exit code. */
public final class Failures {
    private Failures() {}

    public static int report(Exception failure, CommandLine command) {
        String name = command.getCommandSpec().qualifiedName();
        PrintWriter err = command.getErr();
        CommandFailure known = known(failure);
        err.println(Printable.of(name + ": " + known.getMessage()));
        if (!known.next().isEmpty()) {
            err.println("  next: " + Printable.of(known.next()));
        }
        err.flush();
        return known.exitCode();
    }

    private static CommandFailure known(Exception failure) {
        if (failure instanceof CommandFailure known) {
            return known;
        }
        if (failure instanceof TidemarkException known) {
            return Explanation.of(known);
        }
        if (failure instanceof LogTruncatedException truncated) {
            return Explanation.of(truncated, false);
        }
        if (failure instanceof InvalidBatchException invalid) {
            return Explanation.of(invalid);
        }
        if (failure instanceof UncheckedIOException) {
            return new CommandFailure(ExitCode.FAILED, String.valueOf(failure.getMessage()));
        }
        if (failure instanceof InterruptedException) {
            return new CommandFailure(ExitCode.INTERRUPTED, "interrupted");
        }
        return new CommandFailure(ExitCode.FAILED, failure instanceof IOException io ? words(io) : failure.toString());
    }

    /** Why a file operation failed. */
    public static String words(IOException failure) {
        if (failure instanceof NoSuchFileException missing) {
            return "no such file: " + missing.getFile();
        }
        if (failure instanceof AccessDeniedException denied) {
            return "permission denied: " + denied.getFile();
        }
        return String.valueOf(failure.getMessage());
    }
}
