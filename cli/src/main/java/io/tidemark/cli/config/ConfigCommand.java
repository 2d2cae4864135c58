package io.tidemark.cli.config;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.model.ConfigEntry;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark config}. */
@Command(
        name = "config",
        description = {
            "Show and change settings and log levels.",
            "Precedence, highest first: topic or group override, broker override, cluster override, the broker's"
                    + " configuration file."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark config describe broker 2", "  tidemark config set cluster min.insync.replicas=2"},
        subcommands = {
            ConfigCommand.Get.class,
            ConfigCommand.SetKeys.class,
            ConfigCommand.UnsetKeys.class,
            ConfigCommand.Describe.class,
            ConfigDiff.class,
            ConfigGroups.class
        })
public final class ConfigCommand {
    /** Prints one value. */
    @Command(
            name = "get",
            description = "Print the effective value of a setting.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark config get cluster log.retention.ms",
                "  tidemark config get topic orders retention.ms -o json"
            })
    static final class Get implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private ConfigTarget target = new ConfigTarget();

        @Override
        public Integer call() {
            ConfigEntry entry = read(cluster, target.kind(), target.name(), target.arguments(1, 1, "setting name"))
                    .getFirst();
            output.output().sentence(ConfigReader.json(entry), entry.key(), entry.value());
            return ExitCode.OK;
        }
    }

    /** Sets overrides. */
    @Command(
            name = "set",
            description = {
                "Override settings at run time.",
                "Brokers apply them immediately. Settings that need a restart are rejected. Log levels last until the broker stops.",
                "A change that can lose records prompts on a terminal; otherwise it requires --yes."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark config set cluster min.insync.replicas=2 --dry-run",
                "  tidemark config set group billing consumer.session.timeout.ms=60000",
                "  tidemark config set loggers 2 io.tidemark.replication=DEBUG"
            })
    static final class SetKeys extends ConfigEdit {
        @Override
        public Integer call() {
            SortedMap<String, String> set = new TreeMap<>();
            for (String word : arguments("KEY=VALUE")) {
                int split = word.indexOf('=');
                if (split < 1) {
                    throw new CommandFailure(ExitCode.USAGE, "expected KEY=VALUE, not \"" + word + "\"");
                }
                set.put(word.substring(0, split), word.substring(split + 1).trim());
            }
            return edit(set, new TreeSet<>());
        }
    }

    /** Takes overrides away. */
    @Command(
            name = "unset",
            description = "Remove overrides, restoring the inherited values.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark config unset broker 2 log.retention.bytes",
                "  tidemark config unset loggers 2 root",
                "  tidemark config unset topic orders segment.ms --dry-run"
            })
    static final class UnsetKeys extends ConfigEdit {
        @Override
        public Integer call() {
            return edit(new TreeMap<>(), new TreeSet<>(arguments("setting name")));
        }
    }

    /** Lists settings. */
    @Command(
            name = "describe",
            description = {
                "List settings with their values and sources.",
                "Also shows whether changing each one needs a restart."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark config describe cluster",
                "  tidemark config describe broker 2 --pending-restart",
                "  tidemark config describe topic orders retention.ms retention.bytes"
            })
    static final class Describe implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private ConfigTarget target = new ConfigTarget();

        @Option(
                names = "--pending-restart",
                description = "list changes to the configuration file of the broker (or of every live broker) since it "
                        + "started; default: list the effective settings")
        private boolean pendingRestart;

        @Override
        public Integer call() {
            if (pendingRestart) {
                return PendingReport.run(cluster, target, output.output());
            }
            output.output()
                    .list(
                            ConfigReader.LISTING,
                            read(
                                    cluster,
                                    target.kind(),
                                    target.name(),
                                    target.arguments(0, Integer.MAX_VALUE, "keys")));
            return ExitCode.OK;
        }
    }

    /** {@code tidemark broker config}. */
    @Command(
            name = "config",
            description = "List a broker's settings (same as config describe broker).",
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark broker config 2", "  tidemark broker config 2 -o json"})
    public static final class OfBroker implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Parameters(paramLabel = "ID", description = "broker id")
        private int brokerId;

        @Override
        public Integer call() {
            output.output()
                    .list(
                            ConfigReader.LISTING,
                            read(cluster, ConfigTarget.Kind.broker, Integer.toString(brokerId), List.of()));
            return ExitCode.OK;
        }
    }

    private static List<ConfigEntry> read(
            ClusterOptions cluster, ConfigTarget.Kind kind, String name, List<String> keys) {
        return ConfigReader.select(cluster.talk(admin -> new ConfigReader(cluster, admin).read(kind, name)), keys);
    }
}
