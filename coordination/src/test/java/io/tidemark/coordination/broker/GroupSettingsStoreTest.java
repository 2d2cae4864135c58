package io.tidemark.coordination.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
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
import java.util.stream.Collectors;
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
    void createParent() {
        one.session.create(ZkPaths.CONFIG, "", ZkSession.CreateMode.PERSISTENT, created -> {});
        loops.runAll();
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

        assertThat(errors).containsExactly(ErrorCode.NONE, ErrorCode.INVALID_CONFIG, ErrorCode.NONE);
        assertThat(one.known).isEqualTo(Map.of("g", Map.of("a", "1", "b", "2"), "h", Map.of("c", "3")));
    }

    @Test
    void shouldRefuseOnlyNewGroupsAtTheLimit() {
        write(IntStream.range(0, GroupSettingsStore.MAX_GROUPS)
                .mapToObj(i -> "\"g" + i + "\":{\"configs\":{\"k\":\"1\"}}")
                .collect(Collectors.joining(",", "{\"version\":1,\"groups\":{", "}}")));

        assertThat(one.alter("new", Map.of("k", "1"))).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(one.alter("g0", Map.of("k", "2"))).isEqualTo(ErrorCode.NONE);
        assertThat(one.alter("g0", Map.of(), "k")).isEqualTo(ErrorCode.NONE);
        assertThat(one.alter("g".repeat(1_000_000), Map.of("k", "1"))).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(one.alter("new", Map.of("k", "1"))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void shouldBoundTheChangesThatWait() {
        IntStream.rangeClosed(0, GroupSettingsStore.MAX_WAITING)
                .forEach(i -> one.submit("g" + i, Map.of("k", "1"), false));
        loops.runAll();

        assertThat(errors).filteredOn(error -> error != ErrorCode.NONE).containsExactly(ErrorCode.THROTTLED);
        assertThat(two.known).hasSize(GroupSettingsStore.MAX_WAITING);
    }

    @Test
    void shouldKeepWhatANewerVersionWrote() {
        write("{\"version\":2,\"later\":7,\"groups\":{\"g\":{\"configs\":{\"new\":\"x\"},\"also\":8}}}");

        one.alter("g", Map.of("k", "1"));

        assertThat(node()).contains("\"version\":2", "\"later\":7", "\"also\":8", "\"new\":\"x\"", "\"k\":\"1\"");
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
