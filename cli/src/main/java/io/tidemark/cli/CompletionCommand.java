package io.tidemark.cli;

import io.tidemark.cli.support.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code tidemark completion}. Each shell's script passes the typed words and the {@link CompletionModel} to {@code candidates.sh}. */
@Command(
        name = "completion",
        description = {
            "Print a shell completion script.",
            "Names of topics, groups and brokers are fetched with a 1 second timeout, and cached for 30 seconds."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  source <(tidemark completion bash)", "  tidemark completion fish | source"},
        subcommands = {CompletionCommand.Bash.class, CompletionCommand.Zsh.class, CompletionCommand.Fish.class})
public final class CompletionCommand {
    abstract static class Shell implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public final Integer call() throws IOException {
            PrintWriter out = spec.commandLine().getOut();
            out.print(resource("completion." + spec.name())
                    .replace("@PROGRAM@", quote(resource("candidates.sh")))
                    .replace(
                            "@MODEL@",
                            quote(CompletionModel.of(Tidemark.commandLine().getCommandSpec()))));
            out.flush();
            return ExitCode.OK;
        }

        /** Quotes and backslashes stand outside the single quotes, which is the one form that all three shells read alike. */
        private static String quote(String text) {
            return "'" + text.replaceAll("['\\\\]", "'\\\\$0'") + "'";
        }

        private static String resource(String name) throws IOException {
            try (InputStream script = Objects.requireNonNull(Shell.class.getResourceAsStream(name), name)) {
                return new String(script.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    @Command(
            name = "bash",
            description = "Print the completion script for bash.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  source <(tidemark completion bash)",
                "  tidemark completion bash > /etc/bash_completion.d/tidemark"
            })
    static final class Bash extends Shell {}

    @Command(
            name = "zsh",
            description = {"Print the completion script for zsh.", "Source it after compinit."},
            footerHeading = "%nExamples:%n",
            footer = {"  source <(tidemark completion zsh)", "  tidemark completion zsh > ~/.zfunc/_tidemark"})
    static final class Zsh extends Shell {}

    @Command(
            name = "fish",
            description = "Print the completion script for fish.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark completion fish | source",
                "  tidemark completion fish > ~/.config/fish/completions/tidemark.fish"
            })
    static final class Fish extends Shell {}
}
