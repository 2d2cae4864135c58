package io.tidemark.cli.profile;

import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What read-only mode lets run. A command that is not listed is refused, unless it is a dry run. */
final class ReadOnlyCommands {
    /** Commands that change no cluster. They may write local files. */
    static final Set<String> NAMES = Set.of(
            "acl list",
            "acl test",
            "autopilot history",
            "autopilot plan",
            "autopilot status",
            "broker can-stop",
            "broker config",
            "broker decommission-status",
            "broker describe",
            "broker list",
            "broker log-dirs",
            "broker strays list",
            "client top",
            "cluster controller show",
            "cluster health",
            "cluster info",
            "completion bash",
            "completion fish",
            "completion zsh",
            "config describe",
            "config diff",
            "config get",
            "config groups",
            "debug bundle",
            "dev status",
            "error",
            "group describe",
            "group export",
            "group lag",
            "group list",
            "log checkpoints",
            "log dump",
            "log epochs",
            "log find",
            "log index",
            "log verify",
            "mirror check",
            "mirror status",
            "mirror verify",
            "partition describe",
            "partition list",
            "perf consume",
            "profile create",
            "profile delete",
            "profile list",
            "profile show",
            "profile use",
            "quota describe",
            "quota list",
            "reassign check",
            "reassign history",
            "reassign list",
            "reassign plan",
            "reassign rollback",
            "reassign show",
            "reassign status",
            "reassign verify",
            "tier list",
            "tier status",
            "tier verify",
            "topic describe",
            "topic diff",
            "topic export",
            "topic list",
            "txn describe",
            "txn list",
            "user list",
            "version",
            "zk get",
            "zk tree");

    private ReadOnlyCommands() {}

    /** @param command with its arguments parsed */
    static boolean allows(CommandSpec command) {
        if (command.parent() == null
                || (!command.subcommands().isEmpty()
                        && !(command.userObject() instanceof Callable || command.userObject() instanceof Runnable))) {
            // Such a command only reports that its subcommand is missing.
            return true;
        }
        String name = command.qualifiedName().substring(command.root().name().length() + 1);
        if (name.equals("consume")) {
            // A member takes partitions from the others, and commits.
            return command.findOption("--group").getValue() == null
                    && command.findOption("--queue").getValue() == null;
        }
        if (name.equals("console")) {
            return !Boolean.TRUE.equals(command.findOption("--allow-changes").getValue());
        }
        OptionSpec dryRun = command.findOption("--dry-run");
        return NAMES.contains(name) || (dryRun != null && Boolean.TRUE.equals(dryRun.getValue()));
    }
}
