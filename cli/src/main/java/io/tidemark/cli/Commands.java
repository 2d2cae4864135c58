package io.tidemark.cli;

import io.tidemark.cli.acl.AclCommand;
import io.tidemark.cli.autopilot.AutopilotCommand;
import io.tidemark.cli.broker.BrokerCommand;
import io.tidemark.cli.clients.ClientCommand;
import io.tidemark.cli.cluster.ClusterCommand;
import io.tidemark.cli.config.ConfigCommand;
import io.tidemark.cli.console.ConsoleCommand;
import io.tidemark.cli.debug.DebugCommand;
import io.tidemark.cli.demo.DemoCommand;
import io.tidemark.cli.dev.DevCommand;
import io.tidemark.cli.errors.ErrorCommand;
import io.tidemark.cli.group.GroupCommand;
import io.tidemark.cli.log.LogCommand;
import io.tidemark.cli.mirror.MirrorCommand;
import io.tidemark.cli.partition.PartitionCommand;
import io.tidemark.cli.perf.PerfCommand;
import io.tidemark.cli.profile.ProfileCommand;
import io.tidemark.cli.quota.QuotaCommand;
import io.tidemark.cli.reassign.ReassignCommand;
import io.tidemark.cli.records.ConsumeCommand;
import io.tidemark.cli.records.ProduceCommand;
import io.tidemark.cli.tier.TierCommand;
import io.tidemark.cli.topic.TopicCommand;
import io.tidemark.cli.txn.TxnCommand;
import io.tidemark.cli.user.UserCommand;
import io.tidemark.cli.zk.ZkCommand;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The commands below {@code tidemark}, in the order of the help. Loading all their classes and reading all their options
 * takes longer than most of them run, so that is done for the one that was called alone.
 */
final class Commands {
    /**
     * A command.
     *
     * @param summary its line in the list of commands
     * @param type loads the class
     */
    record Entry(String name, String summary, Supplier<Class<?>> type) {
        /** The command with its options and its own commands. */
        CommandLine whole() {
            return new CommandLine(type.get());
        }

        /** The command as far as the words after its name need it. */
        CommandLine along(List<String> words) {
            return Commands.along(type.get(), words);
        }

        /** Enough for a list of commands. */
        CommandLine sketch() {
            CommandSpec sketch = CommandSpec.create();
            sketch.usageMessage().description(summary);
            return new CommandLine(sketch);
        }
    }

    static final List<Entry> ALL = List.of(
            new Entry("demo", "Demonstrate leader failover without data loss.", () -> DemoCommand.class),
            new Entry("dev", "Run a local development cluster in the background.", () -> DevCommand.class),
            new Entry("console", "Serve a web console on this machine.", () -> ConsoleCommand.class),
            new Entry("topic", "Create, list, describe, change and delete topics.", () -> TopicCommand.class),
            new Entry("partition", "Inspect partitions and elect leaders.", () -> PartitionCommand.class),
            new Entry("broker", "Show, drain, restart and remove brokers.", () -> BrokerCommand.class),
            new Entry("cluster", "Show cluster health, and upgrade the storage format.", () -> ClusterCommand.class),
            new Entry("reassign", "Move replicas between brokers.", () -> ReassignCommand.class),
            new Entry(
                    "autopilot", "Show what the cluster repairs and balances by itself.", () -> AutopilotCommand.class),
            new Entry("tier", "Set up, inspect and restore from tiered storage.", () -> TierCommand.class),
            new Entry(
                    "mirror",
                    "Copy topics from Kafka or another Tidemark, with their offsets.",
                    () -> MirrorCommand.class),
            new Entry("config", "Show and change settings and log levels.", () -> ConfigCommand.class),
            new Entry("acl", "Manage and test access control lists (ACLs).", () -> AclCommand.class),
            new Entry("user", "Manage the SASL users of Kafka clients.", () -> UserCommand.class),
            new Entry("quota", "Limit what users, client ids and addresses may use.", () -> QuotaCommand.class),
            new Entry("client", "Show who uses the brokers, and who is throttled.", () -> ClientCommand.class),
            new Entry("produce", "Produce each input line as a record.", () -> ProduceCommand.class),
            new Entry("consume", "Consume committed records from a topic.", () -> ConsumeCommand.class),
            new Entry("group", "Inspect groups and queues, and change their offsets.", () -> GroupCommand.class),
            new Entry("txn", "Inspect and abort transactions.", () -> TxnCommand.class),
            new Entry("perf", "Measure producer and consumer performance.", () -> PerfCommand.class),
            new Entry("log", "Inspect log files offline.", () -> LogCommand.class),
            new Entry("debug", "Collect diagnostics for a bug report.", () -> DebugCommand.class),
            new Entry("zk", "Read ZooKeeper nodes, or announce a ZooKeeper restore.", () -> ZkCommand.class),
            new Entry("profile", "Manage named settings for clusters.", () -> ProfileCommand.class),
            new Entry("error", "Explain an error code.", () -> ErrorCommand.class),
            new Entry("version", "Print the version.", () -> VersionCommand.class),
            new Entry("completion", "Print a shell completion script.", () -> CompletionCommand.class));

    private Commands() {}

    /** A group that is followed by one of its commands gets no options and prints no help, so it needs only that command. */
    private static CommandLine along(Class<?> type, List<String> words) {
        if (!words.isEmpty()) {
            for (Class<?> child : type.getAnnotation(Command.class).subcommands()) {
                if (child.getAnnotation(Command.class).name().equals(words.getFirst())) {
                    return new CommandLine(CommandSpec.create())
                            .addSubcommand(words.getFirst(), along(child, words.subList(1, words.size())));
                }
            }
        }
        return new CommandLine(type);
    }
}
