package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Tidemark;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.Writer;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.testkit.MemoryStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Every destructive command exits 4 without a terminal or when it is declined, and changes nothing then or in a
 * dry run. The rows run in order on one cluster, which is ever less healthy.
 */
final class ConfirmationIT extends CommandsIT {
    private static final String ACL = "--principal app --operation read --topic kept";
    private static final String STUCK = "decommission-3-stuck";

    private static final String STRAY_ID = "0123456789abcdef0123456789abcdef";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    private Path bucket;
    private Path plan;
    private Path offsets;
    private Path topics;
    private Producer writer;

    /** @param arrange brings about a state in which the command would do its work */
    private record Row(String command, Executable arrange) {
        Row(String command) {
            this(command, () -> {});
        }
    }

    private List<Row> destructive() {
        return List.of(
                new Row("cluster upgrade-format"),
                new Row("topic delete kept", this::raiseFormat),
                new Row("tier restore lost -r 1", this::storeLostTopic),
                new Row("mirror delete old", this::createLink),
                new Row("mirror resume old --accept-missed-tombstones"),
                new Row("acl delete " + ACL, () -> ok("acl create " + ACL)),
                new Row("topic apply --prune-acls -f " + topics, () -> {
                    awaitOutput("acl list -o name", "ALLOW app READ on topic kept\n");
                    Files.writeString(topics, "acls: []");
                }),
                new Row("topic apply -f " + topics, () -> declareKept("retention.ms: 1h")),
                new Row("topic apply -f " + topics, () -> declareKept("retention.ms: -1, " + UNCLEAN + ": True")),
                new Row("user delete kept", this::createUser),
                new Row("quota delete --user kept", () -> ok("quota set --user kept request_percentage=50")),
                new Row("topic trim kept --to latest"),
                new Row("topic alter kept -c unclean.leader.election.enable=true"),
                new Row("topic alter kept -c unclean.leader.election.enable=TRUE"),
                new Row("topic alter kept -c retention.bytes=1"),
                new Row("topic alter kept --unset retention.ms"),
                new Row("topic alter kept --unset " + UNCLEAN, this::allowUncleanElectionsElsewhere),
                new Row("config set cluster log.retention.ms=1"),
                new Row("config unset topic kept retention.ms"),
                new Row(
                        "reassign apply --disk-limit 100 -f " + plan,
                        () -> ok("reassign plan move kept/0=1,3 --disk-limit 100 -f " + plan)),
                new Row("broker decommission 2 --disk-limit 100"),
                new Row("broker rolling-restart --exec restart-{id}"),
                new Row("broker remove 3", this::stopEmptyBroker),
                new Row("partition elect unclean offline/0", this::loseLastInSync),
                new Row(
                        "broker strays remove 2 --topic-id " + STRAY_ID,
                        () -> awaitOutput("broker strays list 2 -o name", "junk/0\n")),
                new Row("reassign cancel " + STUCK, this::moveWhatIsOffline),
                new Row("reassign cancel offline/0"),
                new Row("broker recommission 3"),
                new Row("group seek readers --to latest", this::createGroup),
                new Row("group import readers -f " + offsets),
                new Row("group delete readers"),
                new Row("txn abort writer", this::beginTransaction),
                new Row("txn abort --partition kept/0 --first-offset 3 --force"));
    }

    @Override
    ThreeBrokers newCluster(Path directory) throws Exception {
        bucket = Files.createDirectory(directory.resolve("bucket"));
        return new ThreeBrokers(
                directory,
                Map.of(
                        "remote.log.storage.system.enable",
                        "true",
                        "remote.store.url",
                        "file://" + bucket,
                        "internal.remote.marker.hosts",
                        "test",
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "offsets.topic.replication.factor",
                        "1",
                        "transaction.state.log.replication.factor",
                        "1"),
                StorageFormat.FIRST);
    }

    @BeforeAll
    void arrange(@TempDir Path directory) {
        plan = directory.resolve("plan.json");
        topics = directory.resolve("topics.yaml");
        offsets = directory.resolve("offsets.csv");
        ok("topic create kept --replica-assignment 2:1 -c min.insync.replicas=1 -c retention.ms=-1");
        write("kept", 0, 3);
        ok("partition transfer-leader kept/0 1");
        awaitOutput("partition list --not-preferred -o name", "kept/0\n");
    }

    @AfterAll
    void closeWriter() {
        if (writer != null) {
            writer.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> shouldChangeNothingUnlessConfirmed() {
        return destructive().stream()
                .map(row -> DynamicTest.dynamicTest(row.command(), () -> {
                    row.arrange().execute();
                    assertChangesNothingUnlessConfirmed(row.command(), this::state);
                }));
    }

    @Test
    void shouldChangeNothingInDryRunsOfWritesThatAskNothing() {
        String before = state();
        for (String command : List.of(
                "topic create other -r 2",
                "topic add-partitions kept --total 2",
                "partition transfer-leader kept/0 2",
                "partition elect preferred kept")) {
            assertThat(ok(command + " --dry-run")).containsIgnoringCase("would");
        }
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void shouldHaveARowForEveryCommandThatAsks() {
        assertThat(asking(io.tidemark.cli.Tidemark.commandLine()))
                .isNotEmpty()
                .allMatch(name -> Stream.concat(
                                destructive().stream().map(Row::command), MirrorCommandsIT.DESTRUCTIVE.stream())
                        .anyMatch(command -> ("tidemark " + command + " ").startsWith(name + " ")));
    }

    private static Stream<String> asking(CommandLine command) {
        return command.getCommandSpec().findOption("--yes") == null
                ? command.getSubcommands().values().stream().flatMap(ConfirmationIT::asking)
                : Stream.of(command.getCommandSpec().qualifiedName());
    }

    /** With a harmless change first, which must not be made either. */
    private void declareKept(String configs) throws IOException {
        Files.writeString(
                topics,
                "topics: [{name: new, partitions: 1}, {name: kept, partitions: 1, configs: {" + configs + "}}]");
    }

    /** While all brokers are up; the rows of transactions need it. */
    private void raiseFormat() {
        assertThat(ok("cluster upgrade-format --yes")).contains("from 1 to 4");
    }

    private void createLink() {
        admin.alterMirror(new MirrorChange.CreateLink(
                        new MirrorLink("old", "other", MirrorLink.Scope.of("none"), 0, true)))
                .join();
        awaitOutput("mirror status -o name", "old\n");
    }

    private void storeLostTopic() throws IOException {
        ok("tier init");
        TierKeys keys = new TierKeys(new TopicId(1, 1), 0);
        Manifest head = Manifest.empty(
                new MetaName(new Writer(1, 0, 0), 1), 0, new Manifest.Source("gone", "lost", 1, new TreeMap<>()));
        Path file = bucket.resolve(keys.of(head.name()));
        Files.createDirectories(file.getParent());
        Files.write(file, MemoryStore.bytesOf(Content.of(head.encode(keys))));
    }

    private void beginTransaction() {
        writer = Tidemark.producer(
                ProducerConfig.of(List.of(brokers.listenerOf(1))).withTransactions("writer", Duration.ofMinutes(5)));
        writer.initTransactions();
        writer.beginTransaction();
        writer.send(ProducerRecord.of("kept", null, ByteBuffer.allocate(1))).join();
    }

    private void createUser() {
        Result created = run("user create kept --password-stdin", "", "a-password\n");
        assertThat(created.code()).as("%s", created).isZero();
        awaitOutput("user list -o name", "kept\n");
    }

    private void createGroup() throws IOException {
        ok("group seek readers --topic kept --to earliest --yes");
        Files.writeString(offsets, "kept,0,2\n");
    }

    private void allowUncleanElectionsElsewhere() {
        ok("topic alter kept -c " + UNCLEAN + "=false");
        ok("config set cluster --yes " + UNCLEAN + "=true");
        awaitOutput("config get cluster " + UNCLEAN, "true\n");
    }

    private void stopEmptyBroker() {
        brokers.stop(3);
        awaitLive(1, 2);
    }

    private void loseLastInSync() throws Exception {
        brokers.start(3);
        awaitLive(1, 2, 3);
        ok("topic create offline --replica-assignment 3:2 -c min.insync.replicas=1 -c " + UNCLEAN + "=false");
        brokers.stop(2);
        brokers.stop(3);
        Files.createDirectory(stray());
        brokers.start(2);
        awaitLive(1, 2);
        awaitOutput("partition list --offline --under-replicated -o name", "offline/0\n");
    }

    /** A directory that broker 2 finds when it starts again. */
    private Path stray() {
        return brokers.logDirectory(2).resolve("junk-0." + STRAY_ID + "-stray");
    }

    private void moveWhatIsOffline() {
        TopicPartition offline = new TopicPartition("offline", 0);
        Metadata metadata = admin.describeCluster().join();
        PartitionMove move = new PartitionMove(
                TopicId.parse(metadata.topics().get("offline").topicId()),
                offline,
                metadata.partition(offline).partitionEpoch(),
                List.of(3, 2),
                List.of(1, 2));
        admin.startReassignment(new ReassignmentSpec(STUCK, "test", 0, 1, List.of(move)))
                .join();
        patiently().until(() -> admin.describeReassignment(STUCK).join().state() == ReassignmentStatus.State.BLOCKED);
    }

    /** What the cluster has agreed on, and where the records start. The controller is asked first: it answers in order. */
    private String state() {
        return List.of(
                        admin.listReassignments().join(),
                        admin.describeBrokers().join(),
                        admin.describeUsers().join(),
                        admin.describeQuotas().join(),
                        admin.mirrors().describe("").join().links(),
                        Files.exists(stray()),
                        Files.exists(offsets)
                                ? admin.groups().offsets("readers").join()
                                : "no group yet",
                        writer == null
                                ? "no transaction yet"
                                : ok("txn list --state ongoing -o name") + ok("txn describe -p kept/0 -o json"),
                        ok("cluster upgrade-format --dry-run"),
                        ok("config get cluster log.retention.ms"),
                        ok("acl create --dry-run " + ACL),
                        admin.describeCluster().join().topics(),
                        admin.listOffset(new TopicPartition("kept", 0), Wire.LogPosition.EARLIEST)
                                .join())
                .toString();
    }
}
