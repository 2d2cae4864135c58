package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MoveOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups move between two clusters. Each test has a topic of its own, with two records. */
@Tag("slow")
final class MovedGroupsIT {
    private static final String LINK = "old";

    @TempDir
    private static Path sources;

    private static TidemarkCluster source;
    private static TidemarkCluster target;
    private static Admin atSource;
    private static Admin here;

    @BeforeAll
    static void link() throws IOException {
        source = TidemarkCluster.builder().start();
        for (String topic : List.of("joined", "assigned", "promoted", "reversed")) {
            source.createTopic(topic, 1);
            Clients.produce(source, topic, "a");
            Clients.produce(source, topic, "b");
        }
        Files.writeString(sources.resolve(LINK + ".properties"), "bootstrap.servers=" + source.kafkaBootstrap());
        target = TidemarkCluster.builder()
                .brokers(2)
                .set("mirror.sources.dir", sources.toString())
                .start();
        atSource = Tidemark.builder().bootstrap(source.bootstrap()).admin();
        here = Tidemark.builder().bootstrap(target.bootstrap()).admin();
        MirrorLink.Scope scope = MirrorLink.Scope.of(".*");
        String id = here.mirrors().describeSource(LINK, scope).join().clusterId();
        here.alterMirror(new MirrorChange.CreateLink(new MirrorLink(LINK, id, scope, 0, false)))
                .join();
    }

    @AfterAll
    static void stop() {
        here.close();
        atSource.close();
        target.close();
        source.close();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1));
    }

    private static SortedMap<TopicPartition, ErrorCode> commit(Admin admin, String topic, long offset) {
        var offsets = new TreeMap<>(Map.of(new TopicPartition(topic, 0), CommittedOffset.of("", offset, -1)));
        return admin.groups().alterOffsets("of-" + topic, offsets).join();
    }

    /** Waits until the topic's group has this offset here, which the link copies unless that is empty. */
    private static void awaitOffset(String topic, long offset, String link) {
        eventually()
                .untilAsserted(() -> assertThat(
                                here.groups().offsets("of-" + topic).join().values())
                        .map(each -> each.offset() + " " + each.link())
                        .containsExactly(offset + " " + link));
    }

    private static List<String> problems() {
        return Clients.endpoints(target.bootstrap()).stream()
                .flatMap(broker -> here.mirrors().describeLocal(broker, LINK).join().problems().stream())
                .map(problem -> problem.subject() + ": " + problem.message())
                .toList();
    }

    @Test
    void shouldHoldAConsumerUntilTheOneAtTheSourceHasLeft() throws Exception {
        CompletableFuture<List<String>> redeployed;
        try (KafkaConsumer<String, String> old = Clients.kafkaMember(source, "joined")) {
            assertThat(Clients.consume(old, 2)).containsExactly("a", "b");
            redeployed = CompletableFuture.supplyAsync(() -> Clients.consume(target, "joined", "kafka-joined", 1));
            eventually()
                    .until(
                            () -> problems()
                                    .contains(
                                            "kafka-joined: its consumers wait to join, because it still has members at the source"));
            Clients.produce(source, "joined", "c");
            assertThat(Clients.consume(old, 1)).containsExactly("c");
        }
        Clients.produce(source, "joined", "d");

        assertThat(redeployed.get(1, TimeUnit.MINUTES)).containsExactly("d");
    }

    @Test
    void shouldTakeCommitsWithoutMembershipOnlyAfterAMove() {
        commit(atSource, "assigned", 1);
        awaitOffset("assigned", 1, LINK);
        assertThatThrownBy(() -> commit(here, "assigned", 0)).hasMessageContaining("mirror move-group old");

        commit(atSource, "assigned", 2);
        assertThat(move("assigned")).isEqualTo(new MoveOutcome(MoveOutcome.Kind.MOVED, 1, ""));

        awaitOffset("assigned", 2, "");
        commit(atSource, "assigned", 0);
        eventually().until(() -> problems().stream().anyMatch(each -> each.startsWith("of-assigned: it has moved")));
        awaitOffset("assigned", 2, "");
        assertThat(commit(here, "assigned", 1).values()).containsExactly(ErrorCode.NONE);
    }

    @Test
    void shouldSkipNoOwnRecordOfAPromotedTopic() {
        commit(atSource, "promoted", 2);
        awaitOffset("promoted", 2, LINK);
        here.alterMirror(new MirrorChange.Switch(LINK, List.of("promoted"), false))
                .join();
        Clients.produce(target, "promoted", "own");
        Clients.produce(source, "promoted", "late");
        commit(atSource, "promoted", 3);

        assertThat(Clients.consume(target, "promoted", "of-promoted", 1)).containsExactly("own");
    }

    @Test
    void shouldCopyAMovedGroupAgainAfterAReversal() {
        commit(atSource, "reversed", 2);
        awaitOffset("reversed", 2, LINK);
        assertThat(move("reversed").kind()).isEqualTo(MoveOutcome.Kind.MOVED);
        here.alterMirror(new MirrorChange.Switch(LINK, List.of("reversed"), true))
                .join();
        commit(atSource, "reversed", 1);
        UUID sourceId = here.mirrors()
                .describe(LINK)
                .join()
                .partitions()
                .get(new TopicPartition("reversed", 0))
                .state()
                .sourceTopicId();
        here.alterMirror(new MirrorChange.Reverse(LINK, "reversed", sourceId, new TreeMap<>(Map.of(0, 2L))))
                .join();

        assertThat(here.mirrors().forgetOffsets(LINK, List.of("reversed")).join())
                .isEmpty();

        awaitOffset("reversed", 1, LINK);
    }

    private static MoveOutcome move(String topic) {
        return here.mirrors()
                .moveGroup(LINK, "of-" + topic, false, Wire.Effect.APPLIED)
                .join();
    }
}
