package io.tidemark.cli.profile;

import io.tidemark.cli.serde.RegistryAddress;
import io.tidemark.cli.support.ClusterAccess;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Printable;
import io.tidemark.cli.support.UsefulWithoutCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/** {@code --profile} and {@code --read-only}, which every command has, and what they do before a command runs. */
public final class ProfileOptions {
    /** The name of this mixin in the root command. */
    public static final String MIXIN = "profile";

    private final Map<String, String> environment;
    private final Path systemFile;

    @Option(
            names = "--profile",
            paramLabel = "PROFILE",
            scope = ScopeType.INHERIT,
            description = "profile to use, or none; default: TIDEMARK_PROFILE, else the current profile")
    private @Nullable String name;

    @Option(
            names = "--read-only",
            scope = ScopeType.INHERIT,
            description = "refuse to change a cluster; default: the profile's readOnly, else off")
    private boolean readOnly;

    /** The profile that has filled the command's options. */
    private String used = Profile.NONE;

    /**
     * How a command has reached its cluster.
     *
     * @param options with which another command reaches the same one, even if the current profile changes meanwhile
     */
    public record Connection(Optional<String> profile, Map<String, String> options) {}

    /** @param systemFile the profiles of all users */
    public ProfileOptions(Map<String, String> environment, Path systemFile) {
        this.environment = environment;
        this.systemFile = systemFile;
    }

    static ProfileOptions of(CommandSpec command) {
        return (ProfileOptions)
                Objects.requireNonNull(command.root().mixins().get(MIXIN)).userObject();
    }

    /** Of the command that runs. */
    public static Connection connection(CommandSpec command) {
        String profile = of(command).used;
        Map<String, String> options = new LinkedHashMap<>();
        options.put("--profile", profile);
        for (Profile.Setting setting : Profile.Setting.values()) {
            // Most commands have no options for a registry.
            OptionSpec option = setting.isForRegistry() ? null : command.findOption(setting.option);
            String value = option == null ? "" : Objects.toString(option.getValue(), "");
            if (!value.isEmpty()
                    || (option != null && !option.originalStringValues().isEmpty())) {
                options.put(setting.option, value);
            }
        }
        OptionSpec timeout = command.findOption("--timeout");
        timeout.originalStringValues().forEach(value -> options.put(timeout.longestName(), value));
        return new Connection(Optional.of(profile).filter(each -> !each.equals(Profile.NONE)), options);
    }

    /** Fills the command's options from the profile, and refuses a change in read-only mode or a cluster with another id. */
    public void prepare(ParseResult parsed) throws IOException, InterruptedException {
        CommandSpec command = parsed.commandSpec();
        ClusterAccess cluster = access(command);
        boolean changes = !ReadOnlyCommands.allows(command);
        if (changes && readOnly) {
            throw refusal(command, "--read-only is given", "omit --read-only");
        } else if (cluster == null && !changes) {
            return;
        }
        ProfileStore store = store(command);
        String selected = selected(store);
        if (selected.equals(Profile.NONE)) {
            return;
        }
        Profile profile = store.require(selected);
        if (changes && profile.readOnly()) {
            throw refusal(command, "profile " + selected + " is read-only", "select another profile with --profile");
        } else if (cluster != null) {
            used = selected;
            fill(parsed, profile, store);
            fillRegistry(parsed, profile, store);
            requireCluster(profile, cluster, command.userObject());
        }
    }

    ProfileStore store(CommandSpec command) {
        return new ProfileStore(environment, systemFile, warning -> {
            command.commandLine().getErr().println(Printable.of(warning));
            command.commandLine().getErr().flush();
        });
    }

    /** The name of the profile in effect, or {@link Profile#NONE}. */
    String selected(ProfileStore store) throws IOException {
        if (name != null) {
            return name;
        }
        String variable = variable("TIDEMARK_PROFILE");
        return variable.isEmpty() ? store.current() : variable;
    }

    boolean isReadOnlyGiven() {
        return readOnly;
    }

    /** With {@code --profile}, a variable that was exported for another cluster must not leak in, even where the profile is silent. */
    private void fill(ParseResult parsed, Profile profile, ProfileStore store) {
        for (Profile.Setting setting : Profile.Setting.values()) {
            OptionSpec option = parsed.commandSpec().findOption(setting.option);
            if (option == null
                    || setting.isForRegistry()
                    || parsed.hasMatchedOption(option)
                    || (name == null && !variable(setting.variable).isEmpty())) {
                continue;
            }
            String value = profile.settings().get(setting);
            if (option.type() == Path.class) {
                option.setValue(value == null ? null : store.resolve(profile, value));
            } else if (value == null || setting == Profile.Setting.bootstrap) {
                option.setValue(Objects.requireNonNullElse(value, ""));
            } else {
                option.setValue(store.resolve(profile, value).toString());
            }
        }
    }

    /** The profile's CA and credentials are for its own registry, and never for another that the command line names. */
    private static void fillRegistry(ParseResult parsed, Profile profile, ProfileStore store) {
        OptionSpec address = parsed.commandSpec().findOption(Profile.Setting.registry.option);
        String own = profile.settings().get(Profile.Setting.registry);
        if (address == null
                || own == null
                || (parsed.hasMatchedOption(address) && !RegistryAddress.isSame(own, address.getValue()))) {
            return;
        }
        address.setValue(own);
        List<Profile.Setting> credentials =
                List.of(Profile.Setting.registryBasicFile, Profile.Setting.registryTokenFile);
        for (List<Profile.Setting> alternatives : List.of(List.of(Profile.Setting.registryCa), credentials)) {
            boolean isGiven = alternatives.stream().anyMatch(setting -> parsed.hasMatchedOption(setting.option));
            for (Profile.Setting setting : alternatives) {
                String path = profile.settings().get(setting);
                if (path != null && !isGiven) {
                    parsed.commandSpec()
                            .findOption(setting.option)
                            .setValue(store.resolve(profile, path).toString());
                }
            }
        }
    }

    private String variable(String key) {
        return environment.getOrDefault(key, "");
    }

    private static void requireCluster(Profile profile, ClusterAccess cluster, Object command)
            throws IOException, InterruptedException {
        if (profile.clusterId().isEmpty()) {
            return;
        }
        String actual;
        try {
            actual = cluster.clusterId();
        } catch (CommandFailure e) {
            if (command instanceof UsefulWithoutCluster partlyLocal) {
                partlyLocal.skipCluster(e);
                return;
            }
            throw e;
        }
        if (!actual.equals(profile.clusterId().get())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "profile " + profile.name() + " is for cluster "
                            + profile.clusterId().get() + ", but this cluster "
                            + (actual.isEmpty() ? "has no id" : "is " + actual),
                    "check the address (option, TIDEMARK_BOOTSTRAP or tidemark profile show), or use --profile none");
        }
    }

    private static @Nullable ClusterAccess access(CommandSpec command) {
        for (CommandSpec mixin : command.mixins().values()) {
            ClusterAccess found = mixin.userObject() instanceof ClusterAccess own ? own : access(mixin);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private static CommandFailure refusal(CommandSpec command, String reason, String next) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "this command can change a cluster, and " + reason,
                next + (command.findOption("--dry-run") == null ? "" : ", or add --dry-run"));
    }
}
