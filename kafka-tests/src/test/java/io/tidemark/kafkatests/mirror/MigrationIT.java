package io.tidemark.kafkatests.mirror;

import static io.tidemark.kafkatests.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafkatests.KafkaCluster;
import io.tidemark.kafkatests.KafkaCluster.Kind;
import io.tidemark.kafkatests.TidemarkCluster;
import io.tidemark.kafkatests.mirror.Ledger.Entry;
import io.tidemark.kafkatests.mirror.Readers.Library;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Moves from a live Kafka with the commands of docs/mirror.md: first the data, then the consumers, then the producers. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class MigrationIT {
    private static final int MEMBERS = 2;
    private static final String CREATE = "mirror create old --topics app\\..*";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Ledger ledger = new Ledger();
    private final List<Readers> groups = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        System.out.println("the logs are in " + directory);
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NEWEST", "OLDEST_WITH_ZOOKEEPER"})
    void shouldMoveAPlainTopicFromAKafkaWithoutAuthorizer(Kind kind) throws Exception {
        List<String> topics = List.of(Load.PLAIN);
        var kafka = opened(new KafkaCluster(directory, 1, kind, Map.of("offsets.topic.num.partitions", "1")));
        Access old = Access.plaintext(kafka.bootstrap());
        Path sources = Operator.writeSource(directory.resolve("sources"), "old", old.java())
                .getParent();
        var tidemark = opened(new TidemarkCluster(
                directory.resolve("tidemark"), 1, Map.of("mirror.sources.dir", sources.toString())));
        Access next = Access.plaintext(tidemark.bootstrap());
        Operator operator = Operator.at(tidemark.local().bootstrap());
        Admin source = opened(kafka.admin());
        source.createTopics(Load.describe(topics, 1)).all().get();
        Load load = opened(new Load(ledger, old.java(), topics));
        startGroups(List.of(Library.JAVA_CLASSIC, Library.LIBRDKAFKA), topics, old, source);

        operator.run("mirror check old").succeeded();
        operator.run(CREATE).succeeded();
        redeployConsumers(source, next, opened(tidemark.admin()));
        awaitReaders(load);
        assertThat(operator.run("mirror promote old --yes").err()).contains("--producers-stopped");
        load.finish();
        operator.run("mirror verify old --deep").succeeded();
        operator.run("mirror promote old --producers-stopped --yes").succeeded();

        moveProducersAndCheck(next, topics);
    }

    private void startGroups(List<Library> libraries, List<String> topics, Access access, Admin admin)
            throws IOException {
        for (Library library : libraries) {
            Readers readers = opened(new Readers(library, topics, directory));
            groups.add(readers);
            for (int i = 0; i < MEMBERS; i++) {
                readers.startMember(access);
            }
        }
        awaitMembers(admin, MEMBERS);
    }

    /** Each member in turn stops, and starts again with the new address. */
    private void redeployConsumers(Admin source, Access next, Admin target) throws Exception {
        for (int left = MEMBERS - 1; left >= 0; left--) {
            for (Readers readers : groups) {
                readers.stopOldestMember();
                readers.startMember(next);
            }
            if (left > 0) {
                awaitMembers(source, left);
                awaitReadersOf(ledger.acknowledged());
            }
        }
        awaitMembers(target, MEMBERS);
    }

    private void awaitMembers(Admin admin, int count) {
        List<String> names = groups.stream().map(readers -> readers.group).toList();
        until(
                "each group has " + count + " members",
                () -> admin.describeConsumerGroups(names).all().get().values().stream()
                        .allMatch(group -> group.groupState() == GroupState.STABLE
                                && group.members().size() == count));
    }

    private void awaitReaders(Load load) {
        load.awaitProgress();
        awaitReadersOf(ledger.acknowledged());
    }

    private void awaitReadersOf(List<Entry> written) {
        List<Entry> kept =
                written.stream().filter(entry -> !entry.sharesItsKey()).toList();
        for (Readers readers : groups) {
            until(
                    readers.group + " has read " + kept.size() + " records",
                    () -> Set.copyOf(readers.read()).containsAll(kept));
        }
    }

    private void moveProducersAndCheck(Access next, List<String> topics) throws Exception {
        Load load = opened(new Load(ledger, next.java(), topics));
        load.awaitProgress();
        load.finish();
        awaitReadersOf(ledger.acknowledged());

        for (Readers readers : groups) {
            ledger.assertExactlyOnce(readers.group, readers.read());
        }
        List<Entry> kept = Readers.readAll(next, topics);
        ledger.assertExactlyOnce("a new consumer", kept);
        assertThat(latestOfSharedKeys(kept)).isEqualTo(latestOfSharedKeys(ledger.acknowledged()));
        System.out.println(ledger.acknowledged().size() + " records were acknowledged");
    }

    private static Map<Integer, Entry> latestOfSharedKeys(List<Entry> entries) {
        return entries.stream()
                .filter(Entry::sharesItsKey)
                .sorted(Comparator.comparingLong(Entry::offset))
                .collect(Collectors.toMap(Entry::partition, entry -> entry, (earlier, later) -> later));
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.push(resource);
        return resource;
    }
}
