package io.tidemark.coordination.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.StoredGroupSettings;
import io.tidemark.coordination.zookeeper.StoredIdentity;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import io.tidemark.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupSettingsStoreTest {
    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final EventLoop loop = loops.open("brokers");
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final List<ErrorCode> errors = new ArrayList<>();
    private final Broker one = new Broker();
    private final Broker two = new Broker();

    private final class Broker {
        final ManualZkSession session = ensemble.client(loop);
        final GroupSettingsStore store;
        Map<String, Map<String, String>> known = Map.of();

        Broker() {
            store = new GroupSettingsStore(session, loop, all -> known = all);
            store.start();
            session.connect();
            loops.runAll();
        }

        /** No group may have more than two overrides. */
        void submit(String group, Map<String, String> set, boolean validateOnly, String... unset) {
            store.alter(
                    new GroupSettingsStore.Request(
                            group,
                            new SettingsChange(new TreeMap<>(set), new TreeSet<>(List.of(unset))),
                            after -> after.size() > 2 ? Optional.of("too many") : Optional.empty(),
                            validateOnly),
                    outcome -> errors.add(outcome.error()));
        }

        ErrorCode alter(String group, Map<String, String> set, String... unset) {
            submit(group, set, false, unset);
            loops.runAll();
            return errors.get(errors.size() - 1);
        }
    }

    @BeforeEach
    void createCluster() {
        for (String path : List.of(ZkPaths.CONFIG, ZkPaths.CLUSTER, ZkPaths.CLUSTER_ID)) {
            one.session.create(path, "", ZkSession.CreateMode.PERSISTENT, created -> {});
        }
        loops.runAll();
        format(3);
    }

    private void format(int format) {
        String identity = new StoredIdentity("cluster", format).encode("");
        ensemble.tree().set(one.session.sessionId(), ZkPaths.CLUSTER_ID, identity, ZkSession.ANY_VERSION);
    }

    @Test
    void shouldReachRunningAndLaterBrokersWhateverTheGroupsId() {
        String id = "a/../\"b\"\n\0\uD83D\uDE00";
        one.alter(id, Map.of("k", "1"));
        one.submit("validated", Map.of("k", "1"), true);
        loops.runAll();

        assertThat(errors).containsExactly(ErrorCode.NONE, ErrorCode.NONE);
        assertThat(List.of(one.known, two.known, new Broker().known)).containsOnly(Map.of(id, Map.of("k", "1")));

        two.alter(id, Map.of(), "k");
        assertThat(one.known).isEmpty();
    }

    @Test
    void shouldJudgeAConcurrentChangeTogetherWithTheOneThatWon() {
        one.submit("g", Map.of("a", "1", "b", "2"), false);
        two.submit("g", Map.of("c", "3"), false);
        two.submit("h", Map.of("c", "3"), false);
        loops.runAll();

        assertThat(errors).containsExactlyInAnyOrder(ErrorCode.NONE, ErrorCode.INVALID_CONFIG, ErrorCode.NONE);
        assertThat(one.known).containsEntry("h", Map.of("c", "3"));
        assertThat(one.known.get("g")).isIn(Map.of("a", "1", "b", "2"), Map.of("c", "3"));
    }

    @Test
    void shouldRefuseOnlyNewGroupsAtTheLimit() {
        IntStream.range(0, GroupSettingsStore.MAX_GROUPS).forEach(i -> one.submit("g" + i, Map.of("k", "1"), false));
        loops.runAll();
        assertThat(two.known).hasSize(GroupSettingsStore.MAX_GROUPS);

        assertThat(one.alter("new", Map.of("k", "1"))).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(one.alter("g0", Map.of("k", "2"))).isEqualTo(ErrorCode.NONE);
        assertThat(one.alter("g0", Map.of(), "k")).isEqualTo(ErrorCode.NONE);
        assertThat(one.alter("new", Map.of("k", "1"))).isEqualTo(ErrorCode.NONE);

        // The mark of a removed setting gives way.
        one.alter("g1", Map.of("k", ""));
        assertThat(two.known.get("g1")).containsEntry("k", "");
        assertThat(one.alter("newer", Map.of("k", "1"))).isEqualTo(ErrorCode.NONE);
        assertThat(two.known).hasSize(GroupSettingsStore.MAX_GROUPS).doesNotContainKey("g1");
    }

    @Test
    void shouldStoreNothingWhileAnOlderBrokerCouldCoordinateTheGroup() {
        format(2);

        assertThat(one.alter("g", Map.of("k", "1"))).isEqualTo(ErrorCode.FORMAT_TOO_OLD);
        assertThat(two.known).isEmpty();
    }

    @Test
    void shouldKeepWhatANewerVersionWrote() {
        var read = StoredGroupSettings.decode(
                "{\"version\":2,\"later\":7,\"groups\":{\"g\":{\"configs\":{\"new\":\"x\"},\"also\":8}}}");

        assertThat(StoredGroupSettings.encode(read.orThrow(), read.carry()))
                .contains("\"version\":2", "\"later\":7", "\"also\":8", "\"new\":\"x\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{\"version\":1,\"groups\":{\"g\":", "{\"version\":1,\"groups\":7}"})
    void shouldNeitherAdoptNorOverwriteADamagedNode(String text) {
        write(text);

        assertThat(one.alter("g", Map.of("k", "2"))).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(node()).isEqualTo(text);
        assertThat(two.known).containsOnlyKeys("first");
        assertThat(two.store.unreadable()).isOne();
    }

    private String node() {
        return ensemble.tree().contents().get(ZkPaths.CONFIG_GROUPS);
    }

    private void write(String text) {
        one.alter("first", Map.of("k", "1"));
        ensemble.tree().set(one.session.sessionId(), ZkPaths.CONFIG_GROUPS, text, ZkSession.ANY_VERSION);
        loops.runAll();
    }
}
