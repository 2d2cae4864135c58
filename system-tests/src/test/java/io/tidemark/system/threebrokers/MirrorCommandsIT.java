package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that set up and watch links, and mirrors in the other commands. The source is a second cluster. */
final class MirrorCommandsIT extends CommandsIT {
    /** Those that ask for a confirmation and need a source; {@link ConfirmationIT} has the others. */
    static final List<String> DESTRUCTIVE = List.of(
            "mirror move-group asks readers --force",
            "mirror reset asks copied --to 0",
            "mirror promote asks",
            "mirror failover asks",
            "mirror reverse back returned");

    private static final String KAFKA_LISTENER = "kafka://127.0.0.1:0";

    private Path directory;
    private ThreeBrokers source;
    private Admin sourceAdmin;

    @Override
    ThreeBrokers newCluster(Path root) throws Exception {
        directory = root;
        Path files = Files.createDirectory(root.resolve("sources"));
        return new ThreeBrokers(
                Files.createDirectory(root.resolve("here")),
                Map.of(
                        "mirror.sources.dir",
                        files.toString(),
                        "audit.log.dir",
                        Files.createDirectory(root.resolve("audit")).toString(),
                        "kafka.listeners",
                        KAFKA_LISTENER,
                        "offsets.topic.num.partitions",
                        "1"));
    }

    @BeforeAll
    void startSource() throws Exception {
        source = new ThreeBrokers(
                Files.createDirectory(directory.resolve("source")),
                Map.of(
                        "mirror.sources.dir",
                        directory.resolve("sources").toString(),
                        "kafka.listeners",
                        KAFKA_LISTENER,
                        "offsets.topic.num.partitions",
                        "1"));
        sourceAdmin = Tidemark.admin(new Admin.Settings(source.bootstrap(), ThreeBrokersIT.PATIENCE));
        patiently()
                .until(() -> sourceAdmin.describeLiveBrokers().get().brokers().size() == 3);
    }

    @AfterAll
    void stopSource() {
        sourceAdmin.close();
        source.close();
    }

    private void writeFile(String link, Admin of) throws IOException {
        Endpoint kafka = of.describeLiveBrokers()
                .join()
                .brokers()
                .get(1)
                .kafkaListeners()
                .values()
                .iterator()
                .next();
        Files.writeString(directory.resolve("sources/" + link + ".properties"), "bootstrap.servers=" + kafka);
    }

    private void writeAtSource(String topic) {
        try (Producer producer = Tidemark.producer(ProducerConfig.of(source.bootstrap()))) {
            producer.send(new ProducerRecord(topic, 0, beginMs, null, ByteBuffer.allocate(1), List.of()))
                    .join();
        }
    }

    private void assertFails(String command, int code, String... messages) {
        Result result = run(command);
        assertThat(result.code()).as("%s: %s", command, result).isEqualTo(code);
        assertThat(result.err()).contains(messages);
    }

    private String metrics() throws IOException {
        return brokers.metrics(1) + brokers.metrics(2) + brokers.metrics(3);
    }

    @Test
    void shouldCreateALinkAndShowItsTopics() throws Exception {
        writeFile("old", sourceAdmin);
        for (String topic : List.of("a-orders", "a-taken", "a-test", "later")) {
            source.createTopic(topic, 2, Map.of());
        }
        ok("topic create a-taken");
        writeAtSource("a-orders");
        String create = "mirror create old --topics a-.* --exclude .*test -r 2 --throttle 10MB";

        assertThat(ok(create + " --dry-run"))
                .contains("would create link old", "a-orders", "another topic here has the name")
                .doesNotContain("a-test ");
        assertFails("mirror status old", ExitCode.FAILED, "no link of that name");
        assertThat(ok(create)).contains("created link old", "the topics exist");

        assertFails("mirror status old --wait 30s", ExitCode.CHECK_FAILED, "does not mirror all of a-taken");
        assertFails("mirror promote old --yes", ExitCode.REFUSED, "does not mirror all of a-taken", "--exclude");
        patiently()
                .untilAsserted(() -> assertThat(ok("mirror status old -o json"))
                        .contains("\"highWatermark\":1,\"sourceEndOffset\":1,\"lagOffsets\":0"));
        assertThat(ok(create + " -o json")).contains("\"changed\":false", "already-linked");
        assertFails("mirror create old --topics other", ExitCode.FAILED, "exists with other settings");
        assertThat(ok("mirror add old --topics later")).contains("later").doesNotContain("a-orders");
        patiently()
                .untilAsserted(() -> assertThat(ok("topic list").replaceAll(" +", " "))
                        .contains("a-orders 2 2 old", "later 2 2 old")
                        .containsPattern("a-taken .* -\n"));
        assertThat(ok("topic describe a-orders -o json")).contains("\"mirrorLink\":\"old\"");
        assertThat(ok("topic describe a-taken -o json")).doesNotContain("mirror");
        assertThat(ok("mirror status old")).containsPattern("\ntopic +a-taken");
        patiently().untilAsserted(() -> assertThat(ok("cluster health")).contains("link old cannot copy"));
        assertFails("mirror delete old --yes", ExitCode.FAILED, "still has mirrors");

        Path zip = directory.resolve("bundle.zip");
        ok("debug bundle --interval 0s -f " + zip);
        try (ZipFile bundle = new ZipFile(zip.toFile())) {
            assertThat(bundle.stream().filter(entry -> entry.getName().endsWith("mirrors.jsonl")))
                    .hasSize(4)
                    .anySatisfy(entry -> assertThat(bundle.getInputStream(entry))
                            .asString(StandardCharsets.UTF_8)
                            .contains("\"sourceEndOffset\":1"));
        }
    }

    @Test
    void shouldRefuseWhatCannotBecomeALink() throws IOException {
        writeFile("self", admin);
        writeFile("fine", sourceAdmin);

        assertFails("mirror create self --topics .*", ExitCode.REFUSED, "this cluster itself");
        assertFails("mirror create absent --topics .*", ExitCode.FAILED, "absent.properties", "SOURCE_FAILED");
        assertFails("mirror create ../fine --topics .*", ExitCode.USAGE, "name");
        assertFails("mirror create fine --topics *", ExitCode.FAILED, "RE2");
        assertFails("mirror create fine --topics x --groups g --no-groups", ExitCode.USAGE, "--no-groups");
        assertFails("mirror create fine --topics x -c no.such.key=1", ExitCode.FAILED, "no.such.key");
        assertFails("mirror create fine --topics x -r 4", ExitCode.FAILED, "replication factor 4", "brokers, 3");
        assertFails("mirror create fine --topics x -r 4 --dry-run", ExitCode.FAILED, "replication factor 4");
        admin.drainBroker(3).join();
        try {
            ok("mirror create fine --topics x -r 3 --dry-run");
        } finally {
            admin.undrainBroker(3).join();
        }
        assertThat(run("mirror create fine --topics x --dry-run").err()).contains("no topic of the source matches");
        assertThat(ok("mirror status -o name")).doesNotContain("self", "absent", "fine");
    }

    @Test
    void shouldChangeAndDeleteALinkWithoutItsSource() {
        admin.alterMirror(new MirrorChange.CreateLink(
                        new MirrorLink("gone", "other", MirrorLink.Scope.of("x"), 0, false)))
                .join();
        patiently().until(() -> ok("mirror status -o name").contains("gone"));

        ok("mirror pause gone");
        ok("mirror throttle gone 8Mbit");
        ok("mirror add gone --exclude y");
        patiently()
                .untilAsserted(() -> assertThat(ok("mirror status gone"))
                        .contains("paused, throttled to 1.0 MB/s", "'x' except 'y'"));
        assertFails("mirror resume gone nothing", ExitCode.FAILED, "not one of its mirrors");
        assertThat(ok("mirror resume gone")).isEqualTo("resumed link gone\n");
        ok("mirror delete gone --yes");

        patiently().until(() -> !ok("mirror status -o name").contains("gone"));
    }

    @Test
    @Tag("slow")
    void shouldSwitchOrRemoveNothingUnlessConfirmed() throws Exception {
        writeFile("asks", sourceAdmin);
        writeFile("back", sourceAdmin);
        source.createTopic("copied", 1, Map.of());
        writeAtSource("copied");
        ok("mirror create asks --topics copied --groups readers");
        ok("mirror status asks --wait 1m");
        letSourceTakeOver("returned", "back");

        for (String command : DESTRUCTIVE) {
            assertChangesNothingUnlessConfirmed(
                    command,
                    () -> List.of(
                                    admin.mirrors().describe("asks").join().partitions(),
                                    admin.mirrors().describe("").join().links(),
                                    admin.describeTopic("returned").join().topics(),
                                    sourceAdmin.describeTopic("copied").join().topics())
                            .toString());
        }
    }

    @Test
    @Tag("slow")
    void shouldCopyTheLatestTopicsAndSettingsBeforeAPromotion() throws Exception {
        writeFile("last", sourceAdmin);
        source.createTopic("c-first", 1, Map.of());
        ok("mirror create last --topics c-.*");
        ok("mirror status last --wait 1m");

        source.createTopic("c-second", 1, Map.of());
        assertThat(ok("mirror promote last --abort")).contains("no fence is left");

        sourceAdmin
                .alterTopic(new Wire.TopicAlteration(
                        "c-first",
                        new TreeMap<>(Map.of("retention.bytes", "123456789")),
                        List.of(),
                        Wire.Effect.APPLIED))
                .join();
        assertThat(ok("mirror promote last --yes")).contains("c-first", "c-second");
        assertThat(ok("topic describe c-first -o json")).contains("123456789");
        patiently()
                .untilAsserted(() -> assertThat(auditedChanges())
                        .containsPattern("link:last.*CreateTopic.*topic:c-second")
                        .containsPattern("link:last.*ReconfigureTopic.*123456789"));

        assertFails("mirror status last --wait 1m", ExitCode.CHECK_FAILED, "has no mirrors");
        assertThat(run("mirror create last --topics c-.*").err()).contains("take writes here, and are not copied");

        ok("topic create c-taken");
        source.createTopic("c-taken", 1, Map.of());
        assertFails("mirror delete last --yes", ExitCode.REFUSED, "has not copied c-taken");
        ok("mirror add last --exclude c-taken");
        patiently().untilAsserted(() -> ok("mirror delete last --yes"));
    }

    @Test
    @Tag("slow")
    void shouldDeleteTheOffsetsInATopicThatWasCreatedAnew() throws Exception {
        writeFile("anew", sourceAdmin);
        source.createTopic("d", 1, Map.of());
        writeAtSource("d");
        commit(sourceAdmin, "d-copied", "d", 1);
        commit(sourceAdmin, "d-moved", "d", 1);
        ok("mirror create anew --topics d --groups d-.*");
        ok("mirror status anew --wait 1m");
        patiently().untilAsserted(() -> ok("mirror move-group anew d-moved --yes"));
        patiently().until(() -> !admin.groups().offsets("d-copied").get().isEmpty());
        sourceAdmin.deleteTopic("d").join();
        patiently().ignoreExceptions().untilAsserted(() -> source.createTopic("d", 1, Map.of()));

        assertThat(ok("mirror reset anew d --to 0 --yes --save-dir " + directory))
                .contains("d-copied, d-moved lose");

        assertThat(admin.groups().offsets("d-copied").join()).isEmpty();
        assertThat(admin.groups().offsets("d-moved").join()).isEmpty();
    }

    private String auditedChanges() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int broker = 1; broker <= 3; broker++) {
            lines.append(Files.readString(directory.resolve("audit/audit-" + broker + "-changes.jsonl")));
        }
        return lines.toString();
    }

    @Test
    @Tag("slow")
    void shouldCopyBackTheOffsetsOfAGroupThatHasMovedWithOtherTopics() throws Exception {
        writeFile("twice", sourceAdmin);
        source.createTopic("e-first", 1, Map.of());
        commit(sourceAdmin, "e-group", "e-first", 0);
        ok("mirror create twice --topics e-first --groups e-group");
        patiently().untilAsserted(() -> ok("mirror move-group twice e-group --yes"));
        letSourceTakeOver("e-second", "twice");
        commit(admin, "e-group", "e-second", 0);
        commit(sourceAdmin, "e-group", "e-second", 1);

        assertThat(ok("mirror reverse twice e-second --yes --save-dir " + directory))
                .contains("keep the link for a standby", "tidemark mirror promote twice");

        patiently()
                .untilAsserted(() -> assertThat(
                                admin.groups().offsets("e-group").get())
                        .hasEntrySatisfying(
                                new TopicPartition("e-second", 0),
                                each -> assertThat(each.offset()).isOne()));
    }

    @Test
    void shouldNeitherDeleteNorLeaveOutTheStartOfALogUnnoticed() throws Exception {
        writeFile("heads", sourceAdmin);
        letSourceTakeOver("f", "heads", 4);
        TopicPartition first = new TopicPartition("f", 0);
        String reverse = "mirror reverse heads f --yes --save-dir " + directory;
        sourceAdmin.deleteRecords(first, 2).join();

        assertFails(reverse, ExitCode.REFUSED, "the only copy of offsets 0 to 1 of f-0");
        ok(reverse + " --accept-later-start --dry-run");
        // The two records are four and three hours old.
        ok("config set topic f --yes retention.ms=" + 5 * HOUR_MS / 2);
        patiently().untilAsserted(() -> ok(reverse + " --dry-run"));

        ok("topic trim f -p 0 --to 3 --yes");
        String warning = "f-0 starts at offset 3 here, and at 2 at the source";
        assertThat(run(reverse).err()).contains(warning);
        ok("mirror status heads --wait 1m");
        assertThat(run("mirror promote heads --dry-run").err()).contains(warning);
        Result verified = run("mirror verify heads");
        assertThat(verified.err()).contains(warning);
        assertThat(verified.out()).containsPattern("f-0 +3 +4 +1 ");

        ok("mirror reset heads f --to 0 --yes --save-dir " + directory);
        patiently().untilAsserted(() -> assertThat(ok("mirror verify heads")).containsPattern("f-0 +2 +4 +0 "));
        assertThat(admin.mirrors()
                        .describe("heads")
                        .join()
                        .partitions()
                        .get(first)
                        .state()
                        .removedBelow())
                .isEqualTo(4);

        // The link would copy the groups of other tests.
        ok("mirror failover heads --yes");
        ok("mirror delete heads --yes");
    }

    private static void commit(Admin at, String group, String topic, long offset) {
        at.groups()
                .alterOffsets(
                        group, new TreeMap<>(Map.of(new TopicPartition(topic, 0), CommittedOffset.of("", offset, -1))))
                .join();
    }

    private void letSourceTakeOver(String topic, String wayBack) throws IOException {
        letSourceTakeOver(topic, wayBack, 1);
    }

    private void letSourceTakeOver(String topic, String wayBack, int records) throws IOException {
        String standby = "standby-" + topic;
        ok("topic create " + topic);
        write(topic, 0, records);
        writeFile(standby, admin);
        MirrorLink link = new MirrorLink(standby, admin.clusterId().join(), MirrorLink.Scope.of(topic), 0, false);
        sourceAdmin.alterMirror(new MirrorChange.CreateLink(link)).join();
        patiently()
                .ignoreExceptions()
                .until(() -> sourceAdmin
                                .listOffset(new TopicPartition(topic, 0), Wire.LogPosition.LATEST)
                                .get()
                        == records);
        sourceAdmin
                .alterMirror(new MirrorChange.Switch(standby, List.of(topic), true))
                .join();
        patiently()
                .until(() -> run("mirror reverse " + wayBack + " " + topic + " --dry-run")
                                .code()
                        == ExitCode.OK);
    }

    @Test
    @Tag("slow")
    void shouldReportAPauseSkippedOffsetsAndAStop() throws Exception {
        writeFile("trouble", sourceAdmin);
        source.createTopic("b", 1, Map.of());
        writeAtSource("b");
        ok("mirror create trouble --topics b");
        ok("mirror status trouble --wait 30s");

        ok("mirror pause trouble");
        patiently().until(() -> metrics().contains("tidemark_mirror_partitions{link=\"trouble\",state=\"paused\"} 1"));
        assertFails("mirror status trouble --wait 30s", ExitCode.CHECK_FAILED, "paused");
        for (int i = 0; i < 3; i++) {
            writeAtSource("b");
        }
        sourceAdmin.deleteRecords(new TopicPartition("b", 0), 4).join();
        ok("mirror resume trouble");
        patiently().until(() -> metrics().contains("tidemark_mirror_skipped_offsets{link=\"trouble\",topic=\"b\"} 3"));
        patiently().untilAsserted(() -> assertThat(ok("cluster health")).contains("lacks 3 offsets"));
        assertThat(ok("mirror resume trouble")).isEqualTo("resumed topic b\n");

        sourceAdmin.deleteTopic("b").join();
        assertFails("mirror status trouble --wait 2m", ExitCode.CHECK_FAILED, "deleted at the source");
        patiently()
                .untilAsserted(() -> assertThat(ok("cluster health"))
                        .contains("the mirror b/0 is stopped")
                        .doesNotContain("lacks"));
        assertThat(admin.listOffset(new TopicPartition("b", 0), Wire.LogPosition.EARLIEST)
                        .join())
                .isEqualTo(4);

        ok("topic delete b --yes");
        ok("mirror delete trouble --yes");
        patiently().until(() -> !metrics().contains("trouble"));
    }
}
