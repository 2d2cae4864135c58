package io.tidemark.cli.zk;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterAccess;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.TlsOptions;
import io.tidemark.coordination.zookeeper.inspect.RestoreAnnouncement;
import io.tidemark.coordination.zookeeper.inspect.ZkEntry;
import io.tidemark.coordination.zookeeper.inspect.ZkInspector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark zk}. It needs no broker, and only {@code mark-restored} writes. */
@Command(
        name = "zk",
        description = "Read ZooKeeper nodes, or announce a ZooKeeper restore.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark zk tree -z zk1:2181/tidemark", "  tidemark zk get /controller -z zk1:2181/tidemark"},
        subcommands = {ZkCommand.Tree.class, ZkCommand.Get.class, ZkCommand.MarkRestored.class})
public final class ZkCommand {
    private ZkCommand() {}

    /** Where ZooKeeper is, and who asks. */
    static final class Ensemble implements ClusterAccess {
        private static final Duration TIMEOUT = Duration.ofSeconds(10);

        @Option(
                names = {"-z", "--zookeeper"},
                required = true,
                paramLabel = "CONNECT",
                description = "host:port,host:port/chroot, as in the brokers' zookeeper.connect")
        private String connect = "";

        @Option(
                names = "--digest-file",
                paramLabel = "FILE",
                description =
                        "file containing user:password, as in the brokers' zookeeper.digest.file; default: the profile, else no authentication")
        private @Nullable Path digestFile;

        @Mixin
        private TlsOptions tls = new TlsOptions();

        @Override
        public String clusterId() throws IOException, InterruptedException {
            try (ZkInspector inspector = open()) {
                return inspector.tree("/cluster/id", 1).stream()
                        .flatMap(node -> Document.parse(node.content(), warning -> {}).optional("clusterId").stream())
                        .map(Document.Node::text)
                        .findFirst()
                        .orElse("");
            }
        }

        /** The node and those below it, parents first: at least one, at most {@code maxNodes}. */
        List<ZkEntry> read(String path, int maxNodes) throws IOException, InterruptedException {
            try (ZkInspector inspector = open()) {
                List<ZkEntry> nodes = inspector.tree(path, maxNodes);
                if (nodes.isEmpty()) {
                    throw new CommandFailure(ExitCode.FAILED, "there is no node " + path + " in " + connect);
                }
                return nodes;
            }
        }

        ZkInspector open() throws IOException, InterruptedException {
            try {
                return ZkInspector.open(connect, TIMEOUT, Optional.ofNullable(digestFile), tls.files());
            } catch (ZkInspector.UnreachableException e) {
                throw new CommandFailure(
                        ExitCode.CANNOT_CONNECT,
                        String.valueOf(e.getMessage()),
                        tls.files().isPresent()
                                ? "TLS was used: check the port and the certificates, or unset TIDEMARK_TLS_*"
                                : "");
            } catch (IllegalArgumentException e) {
                throw new CommandFailure(ExitCode.USAGE, "--zookeeper: " + e.getMessage());
            }
        }
    }

    @Command(
            name = "tree",
            description = {
                "List a node and its descendants.",
                "JSON output includes their data. Nodes are read one by one, so this is not a consistent snapshot."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark zk tree /brokers -z zk1:2181/tidemark",
                "  tidemark zk tree -z zk1:2181/tidemark --digest-file zk.digest -o jsonl"
            })
    static final class Tree implements Callable<Integer> {
        private static final int MAX_NODES = 250_000;
        private static final Listing<ZkEntry> LISTING = Listing.<ZkEntry>of(ZkCommand::json, ZkEntry::path)
                .text("PATH", ZkEntry::path)
                .number("VERSION", ZkEntry::version)
                .number("CHILDREN", ZkEntry::childCount)
                .text("SESSION", node -> session(node).orElse("-"));

        @Parameters(arity = "0..1", paramLabel = "PATH", description = "path relative to the chroot; default: /")
        private String path = "/";

        @Mixin
        private Ensemble ensemble = new Ensemble();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() throws IOException, InterruptedException {
            List<ZkEntry> nodes = ensemble.read(path, MAX_NODES + 1);
            if (nodes.size() > MAX_NODES) {
                throw new CommandFailure(
                        ExitCode.FAILED, path + " has more than " + MAX_NODES + " nodes", "give a more specific path");
            }
            output.output().list(LISTING, nodes);
            return ExitCode.OK;
        }
    }

    @Command(
            name = "get",
            description = "Print the data of a node.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark zk get /controller -z zk1:2181/tidemark",
                "  tidemark zk get /topics/orders/partitions/0/state -z zk1:2181 -o json"
            })
    static final class Get implements Callable<Integer> {
        @Parameters(paramLabel = "PATH", description = "path relative to the chroot")
        private String path = "/";

        @Mixin
        private Ensemble ensemble = new Ensemble();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() throws IOException, InterruptedException {
            ZkEntry node = ensemble.read(path, 1).getFirst();
            output.output().sentence(json(node), node.path(), node.content());
            return ExitCode.OK;
        }
    }

    @Command(
            name = "mark-restored",
            description = {
                "Announce that ZooKeeper was restored from a backup.",
                "Run this before starting the brokers. Every partition is offline until all brokers are "
                        + "back; then the replica with the longest log is elected. Unfinished reassignments are "
                        + "dropped."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark zk mark-restored -z zk1:2181/tidemark",
                "  tidemark zk mark-restored -z zk1:2181/tidemark --wait-for 4,5"
            })
    static final class MarkRestored implements Callable<Integer> {
        @Option(
                names = "--wait-for",
                split = ",",
                paramLabel = "ID",
                description = "brokers that joined after the backup; default: those known to the other brokers")
        private List<Integer> waitFor = new ArrayList<>();

        @Mixin
        private Ensemble ensemble = new Ensemble();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (waitFor.stream().anyMatch(id -> id < 0)) {
                throw new CommandFailure(ExitCode.USAGE, "--wait-for: a broker id must not be negative");
            }
            try (ZkInspector connection = ensemble.open()) {
                RestoreAnnouncement.write(connection, new TreeSet<>(waitFor));
            }
            JsonObject json = new JsonObject();
            json.addProperty("restored", true);
            output.output()
                    .sentence(
                            json,
                            "restored",
                            "Restore announced. Leaders will be elected when all brokers have started. Retention and"
                                    + " compaction stay paused until you run: tidemark config unset cluster"
                                    + " log.cleanup.paused");
            return ExitCode.OK;
        }
    }

    private static Optional<String> session(ZkEntry node) {
        return node.ephemeralOwner() == 0
                ? Optional.empty()
                : Optional.of("0x" + Long.toHexString(node.ephemeralOwner()));
    }

    private static JsonObject json(ZkEntry node) {
        JsonObject json = new JsonObject();
        json.addProperty("path", node.path());
        json.addProperty("version", node.version());
        json.addProperty("children", node.childCount());
        json.addProperty("session", session(node).orElse(null));
        json.addProperty("content", node.content());
        return json;
    }
}
