package io.tidemark.cli.broker;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.ReplicaLookup;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerReplicas.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark broker log-dirs}. */
@Command(
        name = "log-dirs",
        description = {
            "Show the contents and disk usage of log directories.",
            "Exit code 1 if a broker does not respond; the others are still shown."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark broker log-dirs", "  tidemark broker log-dirs 2 --replicas -o json"})
final class BrokerLogDirs implements Callable<Integer> {
    private static final Listing<Directory> DIRECTORIES = Listing.<Directory>of(
                    Directory::json, row -> row.disk().path())
            .number("BROKER", Directory::broker)
            .text("DIRECTORY", row -> row.disk().path())
            .number("REPLICAS", row -> row.replicas().size())
            .number("STRAY", Directory::strays)
            .amount("SIZE", row -> bytes(row.sizeBytes()))
            .amount("FREE", row -> bytes(row.disk().usableBytes()))
            .amount("TOTAL", row -> bytes(row.disk().totalBytes()));
    private static final Listing<Copy> COPIES = Listing.<Copy>of(Copy::json, Copy::name)
            .number("BROKER", Copy::broker)
            .text("DIRECTORY", row -> row.replica().directory())
            .text("PARTITION", Copy::name)
            .text("ROLE", Copy::role)
            .amount("SIZE", row -> bytes(row.replica().sizeBytes()));

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "ID", arity = "0..*", description = "broker ids; default: all live brokers")
    private List<Integer> ids = new ArrayList<>();

    @Option(names = "--replicas", description = "show one row per replica; default: one row per directory")
    private boolean byReplica;

    private record Directory(int broker, BrokerReplicas.Directory disk, List<Replica> replicas) {
        long sizeBytes() {
            return replicas.stream().mapToLong(Replica::sizeBytes).sum();
        }

        long strays() {
            return replicas.stream()
                    .filter(each -> each.role() == BrokerReplicas.Role.STRAY)
                    .count();
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("broker", broker);
            json.addProperty("directory", disk.path());
            json.addProperty("replicas", replicas.size());
            json.addProperty("strays", strays());
            json.addProperty("sizeBytes", sizeBytes());
            json.addProperty("usableBytes", disk.usableBytes());
            json.addProperty("low", disk.low());
            json.addProperty("totalBytes", disk.totalBytes());
            return json;
        }
    }

    private record Copy(int broker, Replica replica) {
        String name() {
            return PartitionName.of(replica.partition());
        }

        String role() {
            return replica.role().name().toLowerCase(Locale.ROOT);
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("broker", broker);
            json.addProperty("directory", replica.directory());
            json.addProperty("topic", replica.partition().topic());
            json.addProperty("partition", replica.partition().partition());
            json.addProperty("role", role());
            json.addProperty("sizeBytes", replica.sizeBytes());
            return json;
        }
    }

    @Override
    public Integer call() {
        return cluster.talk(this::show);
    }

    private int show(Admin admin) {
        Output out = output.output();
        Metadata metadata = cluster.answer("cannot show log directories", admin.describeCluster());
        Set<Integer> wanted = ids.isEmpty() ? metadata.brokers().keySet() : new TreeSet<>(ids);
        Collection<BrokerReplicas> held =
                ReplicaLookup.of(admin, metadata, wanted, out).values();
        if (byReplica) {
            out.list(COPIES, held.stream().flatMap(BrokerLogDirs::copies).toList());
        } else {
            out.list(
                    DIRECTORIES,
                    held.stream().flatMap(BrokerLogDirs::directories).toList());
        }
        return held.size() == wanted.size() ? ExitCode.OK : ExitCode.FAILED;
    }

    private static Stream<Copy> copies(BrokerReplicas held) {
        return held.replicas().stream().map(each -> new Copy(held.brokerId(), each));
    }

    private static Stream<Directory> directories(BrokerReplicas held) {
        return held.directories().stream()
                .map(disk -> new Directory(
                        held.brokerId(),
                        disk,
                        held.replicas().stream()
                                .filter(each -> each.directory().equals(disk.path()))
                                .toList()));
    }

    private static String bytes(long size) {
        return size < 0 ? "-" : Units.bytes(size);
    }
}
