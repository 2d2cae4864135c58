package io.tidemark.cli;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The command tree as the table that {@code candidates.sh} reads and describes. Pure. */
final class CompletionModel {
    private static final Set<String> FILE_LABELS = Set.of("FILE", "DIR");

    private CompletionModel() {}

    /** One line for each subcommand, option name and parameter of this command and those below it. */
    static String of(CommandSpec command) {
        StringBuilder rows = new StringBuilder();
        for (OptionSpec option : command.options()) {
            for (String name : option.names()) {
                rows.append(row(command, name, option.arity().max() == 0 ? "" : values(option), option.description()));
            }
        }
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            rows.append(row(
                    command,
                    parameter.isMultiValue() ? "#*" : "#" + parameter.index().min(),
                    values(parameter)));
        }
        command.subcommands()
                .forEach((name, below) -> rows.append(row(
                                command,
                                name,
                                "@command",
                                below.getCommandSpec().usageMessage().description()))
                        .append(of(below.getCommandSpec())));
        return rows.toString();
    }

    private static String row(CommandSpec command, String word, String values, String... description) {
        String summary = description.length == 0 ? "" : description[0].split("[;\\n]", 2)[0];
        return String.join(":", command.qualifiedName(), word, values, summary) + "\n";
    }

    private static String values(ArgSpec argument) {
        String label = argument.paramLabel();
        String option = argument instanceof OptionSpec named ? named.longestName() : "";
        String description = String.join(" ", argument.description());
        if (argument.completionCandidates() != null) {
            return String.join(" ", argument.completionCandidates()).toLowerCase(Locale.ROOT);
        } else if (label.matches("[a-z-]+(\\|[a-z-]+)+")) {
            return label.replace('|', ' ');
        } else if (FILE_LABELS.contains(label) || argument.auxiliaryTypes()[0] == Path.class) {
            return "@file";
        } else if (label.matches("TOPIC(\\[.*)?") || option.equals("--topic") || description.startsWith("topic name")) {
            return "@topic";
        } else if (label.equals("GROUP") || option.equals("--group") || option.equals("--queue")) {
            return "@group";
        } else if (description.startsWith("link name")) {
            return "@mirror";
        } else if (label.equals("TRANSACTIONAL_ID")) {
            return "@txn";
        } else if (description.startsWith("broker id") || description.startsWith("id of the new leader")) {
            return "@broker";
        }
        return label.equals("PROFILE") ? "@profile" : "@text";
    }
}
