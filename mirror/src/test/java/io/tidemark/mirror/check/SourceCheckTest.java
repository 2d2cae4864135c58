package io.tidemark.mirror.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages;
import io.tidemark.kafka.wire.messages.DescribeClusterMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.DescribeLogDirsMessages;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages;
import io.tidemark.kafka.wire.messages.DescribeUserScramCredentialsMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.ListTransactionsMessages;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.sync.FakeCluster;
import io.tidemark.mirror.sync.FakeSource;
import io.tidemark.model.ProducerIdTag;
import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.record.RecordBatch;
import io.tidemark.runtime.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SourceCheckTest {
    private static final KafkaError NONE = KafkaError.NONE;
    private static final int BATCH_BYTES = 100;

    /** Every source that is fenced by an ACL has it. */
    private static final String ACL_CAVEAT = "an ACL stops neither the source's super users";

    private final FakeSource source = new FakeSource();
    private final FakeCluster cluster = new FakeCluster();
    private final ManualClock clock = new ManualClock();
    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(clock));
    private final Map<String, Integer> magics = new HashMap<>();
    private final List<DescribeProducersMessages.Producer> producers = new ArrayList<>();
    private final FakeSource.Topic orders = source.create("orders", 2);
    private Target.Room room = new Target.Room(true, true, true, 3, 2, 10, 100, 100, 100);
    private MirrorLink.Scope scope = MirrorLink.Scope.of(".*");
    private String clusterId = "here";
    private long partitionBytes = 1_000;
    private boolean sendsOnlyFirst;

    /** A source whose user may do everything, and that has nothing to lose. */
    SourceCheckTest() {
        orders.end = 10;
        source.grant("ALLOW User:app READ TOPIC *");
        clusterRights(-1);
        respond(
                DescribeUserScramCredentialsMessages.Request.class,
                new DescribeUserScramCredentialsMessages.Response(NONE, null, List.of()));
        respond(
                DescribeClientQuotasMessages.Request.class,
                new DescribeClientQuotasMessages.Response(NONE, null, List.of()));
        respond(ListGroupsMessages.Request.class, new ListGroupsMessages.Response(NONE, List.of()));
        respond(
                ListTransactionsMessages.Request.class,
                new ListTransactionsMessages.Response(NONE, List.of(), List.of()));
        source.responders.put(FetchMessages.Request.class, request -> fetch((FetchMessages.Request) request));
        source.responders.put(
                DescribeLogDirsMessages.Request.class, request -> sizes((DescribeLogDirsMessages.Request) request));
        source.responders.put(
                DescribeProducersMessages.Request.class,
                request -> producers((DescribeProducersMessages.Request) request));
    }

    private void respond(Class<?> request, Object response) {
        source.responders.put(request, asked -> response);
    }

    private void clusterRights(int bits) {
        respond(
                DescribeClusterMessages.Request.class,
                new DescribeClusterMessages.Response(NONE, null, 1, "source", 1, List.of(), bits));
    }

    /** One batch with all offsets of a partition. */
    private FetchMessages.Response fetch(FetchMessages.Request request) {
        List<FetchMessages.TopicResult> topics = new ArrayList<>();
        for (FetchMessages.Topic topic : request.topics()) {
            for (FetchMessages.Partition partition : topic.partitions()) {
                ByteBuffer batch = ByteBuffer.allocate(BATCH_BYTES)
                        .putInt(RecordBatch.LENGTH_AT, BATCH_BYTES - RecordBatch.ENTRY_OVERHEAD_BYTES)
                        .put(
                                RecordBatch.MAGIC_AT,
                                magics.getOrDefault(topic.topic(), 2).byteValue())
                        .putInt(RecordBatch.ATTRIBUTES_AT + Short.BYTES, (int) source.topics.get(topic.topic()).end - 1)
                        .limit(sendsOnlyFirst && !topics.isEmpty() ? 0 : BATCH_BYTES);
                topics.add(new FetchMessages.TopicResult(
                        topic.topic(),
                        Absent.TOPIC_ID,
                        List.of(new FetchMessages.PartitionResult(
                                partition.partition(), NONE, 0, 0, 0, null, null, null, -1, batch, 0))));
            }
        }
        return new FetchMessages.Response(NONE, 0, topics, List.of());
    }

    private DescribeLogDirsMessages.Response sizes(DescribeLogDirsMessages.Request request) {
        List<DescribeLogDirsMessages.TopicResult> topics = request.topics().stream()
                .map(topic -> new DescribeLogDirsMessages.TopicResult(
                        topic.topic(),
                        topic.partitions().stream()
                                .map(number ->
                                        new DescribeLogDirsMessages.PartitionResult(number, partitionBytes, 0, false))
                                .toList()))
                .toList();
        return new DescribeLogDirsMessages.Response(
                NONE, List.of(new DescribeLogDirsMessages.LogDirResult(NONE, "/", topics, -1, -1)));
    }

    private DescribeProducersMessages.Response producers(DescribeProducersMessages.Request request) {
        return new DescribeProducersMessages.Response(request.topics().stream()
                .map(topic -> new DescribeProducersMessages.TopicResult(
                        topic.name(),
                        topic.partitionIndexes().stream()
                                .map(number -> new DescribeProducersMessages.PartitionResult(
                                        number, NONE, null, number == 0 ? producers : List.of()))
                                .toList()))
                .toList());
    }

    private MirrorCheck check(Duration limit) {
        EventLoop loop = loops.open("check");
        Target target = new Target(
                clusterId,
                cluster.topics(),
                cluster.topicDefaults(),
                Optional.of(cluster),
                room,
                topic -> !topic.startsWith("secret"),
                group -> true);
        CompletableFuture<MirrorCheck> result = new SourceCheck(
                        new SourceCluster(source, "old", "", loop, limit), loop, clock, target)
                .run(new MirrorLink("old", "", scope, 0, false), limit);
        loops.advance(Duration.ofSeconds(20));
        return result.getNow(null);
    }

    private MirrorCheck check() {
        return check(Duration.ofSeconds(10));
    }

    private List<String> found(Verdict verdict) {
        return check().findings().stream()
                .filter(each -> each.verdict() == verdict && !each.message().startsWith(ACL_CAVEAT))
                .map(each -> each.area() + " " + each.subjects() + " " + each.message())
                .toList();
    }

    @Test
    void shouldPassASourceThatCarriesOverAndSayWhatItNeeds() {
        MirrorCheck check = check();

        assertThat(check.findings())
                .hasSize(Area.values().length)
                .filteredOn(each -> each.verdict() != Verdict.OK)
                .singleElement()
                .returns(Verdict.WARNING, MirrorCheck.Finding::verdict)
                .extracting(MirrorCheck.Finding::message)
                .asString()
                .startsWith(ACL_CAVEAT);
        assertThat(check.partitions()).isEqualTo(2);
        // The fake source takes a millisecond for a response.
        assertThat(check.estimate()).isEqualTo(new MirrorCheck.Estimate(2_000, 4_000, 0, 1_000, 200_000, 1));
    }

    @Test
    void shouldFindAnOldFormatAlsoIfOnlyTheFirstPartitionOfAFetchGetsItsBatch() {
        source.create("pre-2017", 1).end = 5;
        source.create("z", 3).end = 5;
        magics.put("pre-2017", 1);
        sendsOnlyFirst = true;

        assertThat(found(Verdict.BLOCKER))
                .singleElement()
                .asString()
                .startsWith("formats [pre-2017/0] the first batch has message format 1");
        assertThat(found(Verdict.UNKNOWN)).isEmpty();
    }

    @Test
    void shouldBlockOnTopicsThatCannotBeCreatedOrReadAndHideNamesFromTheCaller() {
        source.create("wide", 11);
        source.create("taken", 1);
        source.create("secret", 1).settingsError = KafkaError.TOPIC_AUTHORIZATION_FAILED;
        cluster.create("taken");
        orders.rights = ~(1 << 3);
        room = new Target.Room(false, false, true, 1, 2, 10, 100, 13, 100);

        assertThat(found(Verdict.BLOCKER))
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("topics [taken] another topic"),
                        text -> assertThat(text).contains("upgrade-format"),
                        text -> assertThat(text).contains("the replication factor is 2"),
                        text -> assertThat(text).contains("adds 14 partitions, and this cluster has room for 13"),
                        text -> assertThat(text).startsWith("topics [wide] a topic has at most 10"),
                        text -> assertThat(text).startsWith("settings [] its settings cannot be read"),
                        text -> assertThat(text).isEqualTo("rights [orders] the link's user lacks READ on the topic"));
    }

    @Test
    void shouldWarnOfAllThatIsNotCopied() {
        orders.set("compression.type", "lz4").set("confluent.x", "1").set("min.insync.replicas", "2");
        source.grant("ALLOW User:ops ALL CLUSTER kafka-cluster", "ALLOW User:app READ GROUP jobs");
        source.brokerSettings.add(new ConfigResult(
                "listener.name.a.sasl.enabled.mechanisms", "GSSAPI", true, 4, false, List.of(), 0, null));
        clusterRights(1 << 8);
        respond(
                DescribeUserScramCredentialsMessages.Request.class,
                new DescribeUserScramCredentialsMessages.Response(
                        NONE,
                        null,
                        List.of(new DescribeUserScramCredentialsMessages.UserResult(
                                "al\nice", NONE, null, List.of()))));
        respond(
                DescribeClientQuotasMessages.Request.class,
                new DescribeClientQuotasMessages.Response(
                        NONE,
                        null,
                        List.of(new DescribeClientQuotasMessages.Entry(
                                List.of(new DescribeClientQuotasMessages.Entity("user", null)), List.of()))));
        respond(
                ListGroupsMessages.Request.class,
                new ListGroupsMessages.Response(
                        NONE, List.of(new ListGroupsMessages.Group("jobs", "share", "Empty", "Share"))));
        respond(DescribeGroupsMessages.Request.class, new DescribeGroupsMessages.Response(List.of()));

        assertThat(found(Verdict.WARNING))
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("settings [orders] confluent.x=1 is unknown"),
                        text -> assertThat(text).startsWith("settings [orders] compression.type=lz4 has no effect"),
                        text -> assertThat(text).contains("min.insync.replicas is not copied: it is 2"),
                        text -> assertThat(text).startsWith("acls [ALLOW ops ALL on cluster] not copied"),
                        text -> assertThat(text).startsWith("logins [al\\u000aice] SCRAM"),
                        text -> assertThat(text).contains("Kerberos"),
                        text -> assertThat(text).startsWith("quotas [user=(default)]"),
                        text -> assertThat(text).startsWith("groups [jobs] a queue (a share group) continues"),
                        text -> assertThat(text).startsWith("fence").contains("--source-config"));
        assertThat(found(Verdict.BLOCKER)).isEmpty();
    }

    @Test
    void shouldListTheSettingsOfQueuesAndAskForTheirFormat() {
        room = new Target.Room(true, false, true, 3, 2, 10, 100, 100, 100);
        // The fake source keeps all settings by the resource's name.
        Map.of(
                        "share.isolation.level=read_committed",
                        8,
                        "errors.deadletterqueue.topic.name=dlq.x",
                        8,
                        "share.delivery.count.limit=5",
                        5)
                .forEach((setting, origin) -> {
                    String[] parts = setting.split("=", 2);
                    orders.settings.put(
                            parts[0],
                            new DescribeConfigsMessages.ConfigResult(
                                    parts[0], parts[1], false, origin, false, List.of(), 0, null));
                });
        source.create("hidden", 1).settingsError = KafkaError.GROUP_AUTHORIZATION_FAILED;
        respond(
                ListGroupsMessages.Request.class,
                new ListGroupsMessages.Response(
                        NONE,
                        Stream.of("orders", "hidden")
                                .map(name -> new ListGroupsMessages.Group(name, "share", "Empty", "share"))
                                .toList()));
        respond(DescribeGroupsMessages.Request.class, new DescribeGroupsMessages.Response(List.of()));

        assertThat(found(Verdict.WARNING))
                .filteredOn(text -> text.startsWith("groups"))
                .satisfiesExactlyInAnyOrder(
                        text -> assertThat(text).contains("[orders, hidden]", "cluster upgrade-format"),
                        text -> assertThat(text).contains("[orders, hidden]", "are delivered again"),
                        text -> assertThat(text)
                                .contains("[orders] share.isolation.level=read_committed is not copied"),
                        text -> assertThat(text)
                                .contains("[orders] errors.deadletterqueue.topic.name=dlq.x is not copied"),
                        text -> assertThat(text).contains("dead letters wait"));
        assertThat(found(Verdict.UNKNOWN))
                .anySatisfy(text -> assertThat(text).contains("groups [hidden]", "DESCRIBE_CONFIGS"));
    }

    @Test
    void shouldNameTheTopicsAndGroupsThatNoAclCovers() {
        source.create("open", 1);
        source.acls.clear();
        source.grant("ALLOW User:app READ TOPIC ord*", "ALLOW User:app READ GROUP billing");
        respond(
                ListGroupsMessages.Request.class,
                new ListGroupsMessages.Response(
                        NONE,
                        Stream.of("billing", "reports")
                                .map(group -> new ListGroupsMessages.Group(group, "consumer", "Empty", "Classic"))
                                .toList()));
        respond(DescribeGroupsMessages.Request.class, new DescribeGroupsMessages.Response(List.of()));

        assertThat(found(Verdict.WARNING))
                .filteredOn(text -> text.startsWith("acls"))
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("acls [open] the topic has no ACL"),
                        text -> assertThat(text).startsWith("acls [reports] the group has no ACL"));

        cluster.isEnforced = false;
        assertThat(found(Verdict.WARNING)).noneMatch(text -> text.contains("has no ACL"));
    }

    @Test
    void shouldBlockOnARetentionThatIsNotValidHere() {
        orders.set("retention.bytes", "plenty");

        assertThat(found(Verdict.BLOCKER)).singleElement().asString().contains("[orders]", "retention.bytes");
    }

    @Test
    void shouldWarnOfTopicsInTheScopeThatTakeWritesHere() {
        scope = MirrorLink.Scope.of("orders|drill");
        source.create("drill", 1);
        cluster.createSwitched("drill", "old");
        cluster.createSwitched("other", "old");

        assertThat(found(Verdict.WARNING))
                .filteredOn(text -> text.startsWith("topics"))
                .containsExactly("topics [drill] it was promoted or failed over, so it is not copied");
    }

    @Test
    void shouldSayWhatASourceWithoutAnAuthorizerMeans() {
        source.aclError = KafkaError.SECURITY_DISABLED;

        assertThat(found(Verdict.WARNING))
                .satisfiesExactly(
                        text -> assertThat(text).contains("here each client needs one"),
                        text -> assertThat(text).startsWith("fence").contains("--producers-stopped"));
    }

    @Test
    void shouldWarnOfEqualHashesOfClusterIds() {
        clusterId = Stream.iterate(0, n -> n + 1)
                .map(n -> "cluster" + n)
                .filter(id -> ProducerIdTag.of(id) == ProducerIdTag.of("source"))
                .findFirst()
                .orElseThrow();

        assertThat(found(Verdict.WARNING)).singleElement().asString().startsWith("producers");
    }

    @Test
    void shouldTellAHangingTransactionFromOneThatRuns() {
        loops.advance(TransactionCheck.LONGEST.multipliedBy(2));
        producers.add(new DescribeProducersMessages.Producer(8, 0, 0, clock.wallMs(), 0, 5));
        assertThat(found(Verdict.BLOCKER)).isEmpty();

        producers.add(new DescribeProducersMessages.Producer(9, 0, 0, 1, 0, 3));
        assertThat(found(Verdict.BLOCKER)).singleElement().asString().startsWith("transactions [orders/0]");

        respond(
                ListTransactionsMessages.Request.class,
                new ListTransactionsMessages.Response(
                        NONE, List.of(), List.of(new ListTransactionsMessages.Transaction("t", 9, "Ongoing"))));
        assertThat(found(Verdict.BLOCKER)).isEmpty();
    }

    @Test
    void shouldHoldTheCopysTimeAgainstRetention() {
        partitionBytes = 300_000L * 3_600;
        orders.set("retention.ms", "10000000");
        source.create("table", 1).set("cleanup.policy", "compact").set("delete.retention.ms", "3600000").end = 1;

        assertThat(check().estimate().copySeconds()).isEqualTo(3 * 3_600);
        assertThat(found(Verdict.BLOCKER))
                .singleElement()
                .asString()
                .startsWith("retention [table] delete.retention.ms");
        assertThat(found(Verdict.WARNING)).singleElement().asString().startsWith("retention [orders] retention.ms");
    }

    @Test
    void shouldCountTheSourcesTierAndWhatStaysOnDiskHere() {
        orders.set("remote.storage.enable", "true").set("retention.ms", "1000000").localStart = 9;
        assertThat(check().estimate().diskBytes()).isEqualTo(40_000);

        scope = new MirrorLink.Scope(
                scope.topics(),
                List.of(),
                scope.groups(),
                true,
                new TreeMap<>(),
                3,
                new TreeMap<>(Map.of("remote.storage.enable", "true", "local.retention.ms", "500000")));
        assertThat(check().estimate())
                .returns(20_000L, MirrorCheck.Estimate::bucketBytes)
                .returns(30_000L, MirrorCheck.Estimate::diskBytes);
        assertThat(found(Verdict.BLOCKER)).isEmpty();

        room = new Target.Room(true, true, false, 3, 2, 10, 100, 100, 100);
        assertThat(found(Verdict.BLOCKER)).singleElement().asString().contains("[orders]", "needs a store");
    }

    @Test
    void shouldCallNothingFineThatAnOldSourceCannotTell() {
        source.responders.keySet().retainAll(List.of(FetchMessages.Request.class));

        assertThat(check().findings())
                .filteredOn(each -> each.verdict() == Verdict.OK)
                .extracting(MirrorCheck.Finding::area)
                .containsExactly("topics", "formats", "settings", "acls", "producers", "retention");
        assertThat(found(Verdict.BLOCKER)).isEmpty();
        assertThat(check().estimate().sourceBytes()).isEqualTo(2 * BATCH_BYTES);
    }

    @Test
    void shouldGiveWhatItHasWhenItsTimeIsOver() {
        MirrorCheck check = check(Duration.ofMillis(5));

        assertThat(check.findings())
                .anyMatch(each -> each.area().equals("settings") && each.verdict() == Verdict.OK)
                .anyMatch(
                        each -> each.area().equals("formats") && each.message().contains("time was over"))
                .noneMatch(each -> each.area().equals("formats") && each.verdict() == Verdict.OK);
    }
}
