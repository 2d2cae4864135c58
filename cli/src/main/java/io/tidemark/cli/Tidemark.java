package io.tidemark.cli;

import io.tidemark.cli.profile.ProfileOptions;
import io.tidemark.cli.support.CommandLines;
import io.tidemark.cli.support.ExitCode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code tidemark} command line. */
@Command(
        name = "tidemark",
        description = "Tidemark, a replicated commit log.",
        mixinStandardHelpOptions = true,
        scope = CommandLine.ScopeType.INHERIT,
        versionProvider = Version.class,
        sortOptions = false,
        usageHelpAutoWidth = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark demo",
            "  tidemark dev start --brokers 3 --dir /tmp/tm",
            "  tidemark topic list -b 127.0.0.1:9092",
            "",
            "Use --help with any command. TIDEMARK_BOOTSTRAP sets the default for -b.",
            "Exit codes: 0 success, 1 failed, 2 check failed, 3 timed out,",
            "4 refused, 5 cannot connect, 64 usage error, 130 interrupted."
        })
public final class Tidemark implements Runnable, CommandLines {
    private static final String HELP = "help";
    private static final Path SYSTEM_PROFILES = Path.of("/etc/tidemark/cli.yaml");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private Tidemark() {}

    /** Ends the process with the command's exit code. */
    public static void main(String[] arguments) {
        System.exit(execute(arguments));
    }

    /** Runs a command in this process, and answers its exit code. */
    public static int execute(String... arguments) {
        String[] words = arguments.length > 0 && arguments[0].equals(HELP) ? helpOf(arguments) : arguments;
        CommandLine line = commandLineFor(List.of(words), System.getenv(), SYSTEM_PROFILES);
        int code;
        try {
            code = line.execute(words);
        } catch (UnsatisfiedLinkError e) {
            line.getErr().println("tidemark: " + e.getMessage());
            return ExitCode.FAILED;
        }
        if (code == ExitCode.OK && System.out.checkError()) {
            line.getErr().println("tidemark: could not write to standard output");
            return ExitCode.FAILED;
        }
        return code;
    }

    /** The command line with all its commands. */
    public static CommandLine commandLine() {
        return commandLine(System.getenv(), SYSTEM_PROFILES);
    }

    /** The same with the profiles that this environment and this file of all users provide. */
    public static CommandLine commandLine(Map<String, String> environment, Path systemProfiles) {
        ProfileOptions profile = new ProfileOptions(environment, systemProfiles);
        CommandLine line = empty(profile);
        Commands.ALL.forEach(entry -> line.addSubcommand(entry.name(), entry.whole()));
        return configured(line, profile);
    }

    /** The command line as far as these words need it: other commands have a name and a description only. */
    public static CommandLine commandLine(String firstWord) {
        return commandLine(firstWord, System.getenv(), SYSTEM_PROFILES);
    }

    /** The same with the profiles that this environment and this file of all users provide. */
    public static CommandLine commandLine(String firstWord, Map<String, String> environment, Path systemProfiles) {
        ProfileOptions profile = new ProfileOptions(environment, systemProfiles);
        CommandLine line = empty(profile);
        for (Commands.Entry entry : Commands.ALL) {
            line.addSubcommand(entry.name(), entry.name().equals(firstWord) ? entry.whole() : entry.sketch());
        }
        return configured(line, profile);
    }

    /** A command line for exactly these words. It has no other command, unless help or an error may have to list them. */
    public static CommandLine commandLineFor(List<String> words, Map<String, String> environment, Path systemProfiles) {
        int index = 0;
        boolean needsList = false;
        while (index < words.size() && words.get(index).startsWith("-")) {
            String option = words.get(index);
            needsList |= !option.matches("--profile(=.*)?|--read-only");
            index += option.equals("--profile") ? 2 : 1;
        }
        String name = index < words.size() ? words.get(index) : "";
        for (Commands.Entry entry : Commands.ALL) {
            if (!needsList && entry.name().equals(name)) {
                ProfileOptions profile = new ProfileOptions(environment, systemProfiles);
                CommandLine called = entry.along(words.subList(index + 1, words.size()));
                return configured(empty(profile).addSubcommand(name, called), profile);
            }
        }
        return commandLine(name, environment, systemProfiles);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command");
    }

    @Override
    public CommandLine create(String firstWord) {
        return commandLine(firstWord);
    }

    private static CommandLine empty(ProfileOptions profile) {
        return new CommandLine(new Tidemark()).addMixin(ProfileOptions.MIXIN, profile);
    }

    private static CommandLine configured(CommandLine line, ProfileOptions profile) {
        Execution execution = new Execution(profile);
        return line.setExecutionStrategy(execution)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(execution)
                .setExecutionExceptionHandler(execution);
    }

    /** {@code help topic create} is {@code topic create --help}. */
    private static String[] helpOf(String[] arguments) {
        String[] words = Arrays.copyOfRange(arguments, 1, arguments.length + 1);
        words[words.length - 1] = "--help";
        return words;
    }
}
