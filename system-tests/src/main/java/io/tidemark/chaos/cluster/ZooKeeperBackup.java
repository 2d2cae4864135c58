package io.tidemark.chaos.cluster;

import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.coordination.zookeeper.inspect.RestoreAnnouncement;
import io.tidemark.coordination.zookeeper.inspect.ZkInspector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A copy of one ZooKeeper member's data, and the restore of docs/recovery.md. */
public final class ZooKeeperBackup {
    private static final String DATA = "version-2";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private final Cluster cluster;
    private final Path archive;

    private ZooKeeperBackup(Cluster cluster, Path archive) {
        this.cluster = cluster;
        this.archive = archive;
    }

    /** Copies the data of the first member while it serves, in place of the last copy. */
    public static ZooKeeperBackup take(Cluster cluster) {
        RunFolder folder = cluster.testbed().folder();
        Path archive = folder.root().resolve("zookeeper-backup");
        copy(folder.data(cluster.plan().hosts(Host.Role.ZOOKEEPER).getFirst()).resolve(DATA), archive);
        return new ZooKeeperBackup(cluster, archive);
    }

    /** Kills all servers, gives every member the copy, and starts ZooKeeper. The brokers stay held down. */
    public void restore() {
        cluster.kill(cluster.plan().servers());
        List<Host> members = cluster.plan().hosts(Host.Role.ZOOKEEPER);
        members.forEach(
                member -> copy(archive, cluster.testbed().folder().data(member).resolve(DATA)));
        members.forEach(member -> cluster.server(member).release());
    }

    /** Does what {@code tidemark zk mark-restored} does; false while ZooKeeper does not serve. */
    public boolean announce() {
        String connect = cluster.plan().hosts(Host.Role.ZOOKEEPER).stream()
                .map(member -> cluster.client(member).toString())
                .collect(Collectors.joining(",", "", Secrets.chroot(cluster.plan())));
        Optional<Path> digest = cluster.plan().secure()
                ? Optional.of(Secrets.digest(cluster.testbed().folder()))
                : Optional.empty();
        try (ZkInspector connection = ZkInspector.open(connect, CONNECT_TIMEOUT, digest)) {
            RestoreAnnouncement.write(connection, new TreeSet<>());
            return true;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Snapshots go first: one is complete only with the transactions that were logged while it was written. */
    private static void copy(Path from, Path to) {
        try {
            Files.createDirectories(to);
            for (Path old : filesOf(to)) {
                Files.delete(old);
            }
            for (Path file : filesOf(from)) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy " + from + " to " + to, e);
        }
    }

    private static List<Path> filesOf(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted(Comparator.reverseOrder()).toList();
        }
    }
}
