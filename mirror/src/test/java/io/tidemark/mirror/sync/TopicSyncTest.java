package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.model.MirrorState;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TopicSyncTest extends SyncRig {
    private Map<String, String> configs(String topic) {
        return cluster.topics.get(topic).configs();
    }

    // KAFKA-12254
    @Test
    void shouldCreateATopicTogetherWithItsSettings() {
        source.create("orders", 3).set("cleanup.policy", "compact");
        source.create("other", 1);
        link("orders.*");

        assertThat(cluster.changes)
                .containsExactly(new MirrorChange.AddTopic(
                        LINK, "orders", new UUID(7, 7), 3, new TreeMap<>(Map.of("cleanup.policy", "compact"))));
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldCopyWhatIsInForceButNotWhatDescribesTheSource() {
        source.create("a", 1)
                .with("retention.ms", "1000", 4)
                .set("segment.ms", "604800000")
                .inherit("message.timestamp.difference.max.ms", Long.toString(Long.MAX_VALUE))
                .inherit("message.downconversion.enable", "true")
                .inherit("confluent.tier.enable", "false")
                .set("min.insync.replicas", "3")
                .set("unclean.leader.election.enable", "true")
                .set("leader.replication.throttled.replicas", "*")
                .set("autopilot.pinned", "true")
                .set("remote.storage.enable", "true")
                .set("local.retention.ms", "1")
                .set("read.only", "true");
        link(".*");

        assertThat(configs("a"))
                .containsOnlyKeys("retention.ms", "segment.ms", "message.timestamp.after.max.ms")
                .containsEntry("retention.ms", "1000");
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldCreateATopicWithoutASettingThatWeRefuseAndKeepItsRecords() {
        source.create("a", 1).set("confluent.value.schema.validation", "true").set("retention.ms", "-5");
        link(".*");

        assertThat(configs("a")).containsExactly(entry("retention.ms", "-1"));
        assertThat(problems())
                .containsExactly(
                        "SETTING a: confluent.value.schema.validation=true is unknown here;"
                                + " retention.ms=-5 is not valid here",
                        lacks("retention.ms"));
    }

    private static String lacks(String keys) {
        return "RETENTION a: " + Protection.inWords(List.of(keys));
    }

    @Test
    void shouldKeepEverythingOfATieredMirrorWhoseSourceTurnsCompactUntilItTurnsBack() {
        FakeSource.Topic a = source.create("a", 1).set("retention.ms", "1000");
        link(scope(".*", ".*", Map.of(), Map.of("remote.storage.enable", "true")));

        a.set("cleanup.policy", "compact");
        for (int rounds = 0; rounds < 3; rounds++) {
            round();
            assertThat(configs("a"))
                    .containsEntry("cleanup.policy", "delete")
                    .containsEntry("retention.ms", "-1")
                    .containsEntry("retention.bytes", "-1");
            assertThat(problems())
                    .hasSize(2)
                    .last()
                    .asString()
                    .startsWith("RETENTION a: it lacks the source's cleanup.policy");
        }

        a.set("cleanup.policy", "delete");
        round();
        assertThat(configs("a")).containsEntry("retention.ms", "1000");
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldLiftTheRetentionOfAMirrorWhileItsSettingsCannotBeRead() {
        FakeSource.Topic a =
                source.create("a", 1).set("cleanup.policy", "compact,delete").set("retention.ms", "1000");
        link(".*");

        a.settingsError = KafkaError.TOPIC_AUTHORIZATION_FAILED;
        round();
        assertThat(configs("a"))
                .containsEntry("cleanup.policy", "compact,delete")
                .containsEntry("retention.ms", "-1");
        assertThat(problems()).contains(lacks("settings"));

        a.settingsError = KafkaError.NONE;
        round();
        assertThat(configs("a")).containsEntry("retention.ms", "1000");
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldDeleteNothingUnderAPolicyOrACompactionLagThatWeRefuse() {
        source.create("a", 1).set("cleanup.policy", "archive").set("retention.ms", "1000");
        source.create("b", 1).set("cleanup.policy", "compact").set("min.compaction.lag.ms", "soon");

        link(".*");

        assertThat(configs("a")).containsEntry("retention.ms", "-1");
        assertThat(Long.parseLong(configs("b").get("min.compaction.lag.ms")))
                .isGreaterThan(Duration.ofDays(36_500).toMillis());
        assertThat(problems()).filteredOn(each -> each.startsWith("RETENTION")).hasSize(2);
    }

    @Test
    void shouldNotCallACopyFinishedWhileTheRetentionChangesBetweenItsReadings() {
        FakeSource.Topic a = source.create("a", 1);
        link(".*");
        source.responders.put(DescribeConfigsMessages.Request.class, request -> {
            a.set("retention.ms", Integer.toString(1_000 + source.requests.size()));
            return source.respond(request);
        });

        CompletableFuture<Optional<String>> unfinished = sync.copyNow(LINK, List.of());
        loops.advance(Duration.ofSeconds(2));

        assertThat(unfinished.getNow(Optional.empty())).get().asString().contains("still changing");
    }

    @Test
    void shouldUnderstandRedpandasDefaults() {
        source.create("a", 1).inherit("delete.retention.ms", "-1").inherit("flush.ms", "100");

        link(".*");

        assertThat(configs("a")).containsOnlyKeys("delete.retention.ms");
        assertThat(Long.parseLong(configs("a").get("delete.retention.ms")))
                .isGreaterThan(Duration.ofDays(36_500).toMillis());
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldLetTheLinksSettingsPrevailWhereTheControllerAcceptsThem() {
        source.create("log", 1).set("segment.ms", "5").set("retention.ms", "10");
        source.create("table", 1).set("cleanup.policy", "compact");
        link(scope(
                ".*",
                ".*",
                Map.of(),
                Map.of("segment.ms", "1h", "remote.storage.enable", "true", "local.retention.ms", "60000")));

        assertThat(configs("log"))
                .containsEntry("segment.ms", "3600000")
                .containsEntry("remote.storage.enable", "true")
                .containsEntry("local.retention.ms", "-2");
        assertThat(configs("table")).containsOnlyKeys("cleanup.policy", "segment.ms");
    }

    @Test
    void shouldFollowNewTopicsPartitionsAndSettingsAndThenRest() {
        FakeSource.Topic a = source.create("a", 1).set("retention.ms", "1000");
        link(".*");
        a.inherit("retention.ms", "604800000").set("retention.bytes", "5").partitions = 4;
        source.create("b", 1);
        round();

        assertThat(cluster.topics).containsOnlyKeys("a", "b");
        assertThat(cluster.topics.get("a").partitions()).hasSize(4);
        assertThat(configs("a")).containsExactly(entry("retention.bytes", "5"));

        cluster.changes.clear();
        round();
        assertThat(cluster.changes).isEmpty();
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldNotBlameAnOperatorForWhatChangedAtTheSourceDuringAPause() {
        source.create("a", 1).set("retention.ms", "1000");
        link(".*");
        push(new MirrorLink(LINK, "source", MirrorLink.Scope.of(".*"), 0, true));
        source.create("a", 2);
        link(".*");

        assertThat(configs("a")).isEmpty();
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldChangeNothingOnTheWordOfOneResponse() {
        FakeSource.Topic a = source.create("a", 1);
        link(".*");
        a.set("cleanup.policy", "compact").partitions = 9;
        source.responders.put(DescribeConfigsMessages.Request.class, request -> {
            Object response = source.respond(request);
            source.create("a", 1);
            return response;
        });
        cluster.changes.clear();
        round();
        round();

        assertThat(cluster.changes).isEmpty();
    }

    @Test
    void shouldSayThatItHasUndoneAChangeMadeHereAndLeaveWhatItDoesNotFollow() {
        source.create("a", 1);
        link(".*");
        var unused = cluster.configure(
                LINK, "a", new TreeMap<>(Map.of("retention.ms", "1", "min.insync.replicas", "2")), new TreeSet<>());
        round();
        round();

        assertThat(configs("a")).containsOnlyKeys("min.insync.replicas");
        assertThat(problems()).singleElement().asString().contains("retention.ms that was made here is undone");

        loops.advance(TopicSync.UNDONE_SHOWN);
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldCreateNoTopicWhoseSettingsAreHiddenOrWhoseNameIsTaken() {
        FakeSource.Topic hidden = source.create("hidden", 1);
        hidden.settingsError = KafkaError.TOPIC_AUTHORIZATION_FAILED;
        source.create("taken", 2).set("retention.ms", "1");
        cluster.create("taken");
        link(".*");

        assertThat(cluster.changes).isEmpty();
        assertThat(problems())
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("TOPIC hidden").contains("DESCRIBE_CONFIGS"),
                        second -> assertThat(second).startsWith("TOPIC taken: another topic has this name"));

        hidden.settingsError = KafkaError.NONE;
        round();
        assertThat(cluster.topics).containsKey("hidden");
        assertThat(problems()).hasSize(1);
    }

    @Test
    void shouldTakeBackThatANameIsTakenAsSoonAsItsTopicIsReversed() {
        source.create("a", 1);
        cluster.create("a");
        link(".*");
        assertThat(problems()).hasSize(1);

        var unused = cluster.add(new MirrorChange.AddTopic(LINK, "a", new UUID(7, 7), 1, new TreeMap<>()));
        link(".*");
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldLeaveSwitchedTopicsAndThoseThatTheSourceHasReplacedOrDeleted() {
        List.of("switched", "replaced", "deleted").forEach(name -> source.create(name, 1));
        link(".*");
        cluster.setMode("switched", MirrorState.Mode.FAILED_OVER);
        source.create("switched", 2).set("retention.ms", "1");
        source.create("replaced", 2).set("retention.ms", "1").id = new UUID(8, 8);
        source.topics.remove("deleted");
        cluster.changes.clear();
        round();

        assertThat(cluster.changes).isEmpty();
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("TOPIC replaced: the source's topic has another id");
    }

    @Test
    void shouldCopyOnlyAsTheControllerAndNotWhilePaused() {
        source.create("a", 1);
        MirrorLink.Scope scope = MirrorLink.Scope.of(".*");
        push(new MirrorLink(LINK, "source", scope, 0, true));
        round();
        cluster.isController = false;
        link(scope);
        round();
        assertThat(source.requests).isEmpty();

        cluster.isController = true;
        link(scope);
        assertThat(cluster.topics).containsKey("a");
    }

    @Test
    void shouldShowWhyItCannotGoOnAndGoOnWhenItCan() {
        source.create("a", 1);
        source.isDown = true;
        link(".*");
        assertThat(problems()).containsExactly("SOURCE topics, settings and ACLs: the source is down");

        source.isDown = false;
        cluster.refusal = Optional.of("too few brokers");
        round();
        for (int look = 0; look < 400; look++) {
            assertThat(problems()).containsExactly("TOPIC a: cannot create it: too few brokers");
            loops.advance(Duration.ofMillis(100));
        }

        cluster.refusal = Optional.empty();
        round();
        assertThat(problems()).isEmpty();
        assertThat(cluster.topics).containsKey("a");
    }

    @Test
    void shouldAskForTheSettingsOfManyTopicsInFewBoundedRequests() {
        IntStream.range(0, 2_000).forEach(n -> source.create("t" + n, 5));
        link(".*");

        assertThat(cluster.topics).hasSize(2_000);
        assertThat(source.requests)
                .filteredOn(DescribeConfigsMessages.Request.class::isInstance)
                .hasSize(2 * 2_000 / SourceConfigs.TOPICS_PER_REQUEST);
    }
}
