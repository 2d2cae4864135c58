package io.tidemark.chaos.cli;

import java.io.PrintWriter;
import java.io.StringWriter;

/** One call of the command line in this process: its exit code, and all that it printed. */
record Invocation(int exitCode, String output) {
    static Invocation of(String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);
        int exitCode = ChaosMain.commandLine().setOut(writer).setErr(writer).execute(arguments);
        return new Invocation(exitCode, text.toString());
    }
}
