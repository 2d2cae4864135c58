package io.tidemark.coordination.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.StoredAcls;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.testkit.ZkTree;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A set in chunks, by the example of the ACLs. */
final class WatchedSetTest {
    private static final List<Acl> NONE = List.of();

    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final Broker one = new Broker();
    private final Broker two = new Broker();

    private final class Broker {
        final EventLoop loop = loops.open("acls");
        final ManualZkSession session = ensemble.client(loops.open("session"));
        final List<Integer> sizesSeen = new ArrayList<>();
        List<Acl> known = NONE;
        Consumer<List<Acl>> onChange = acls -> {};
        String message = "";
        final AclStore store = new AclStore(session, loop, acls -> {
            known = acls;
            sizesSeen.add(acls.size());
            onChange.accept(acls);
        });

        Broker() {
            store.start();
            session.connect();
            loops.runAll();
        }

        void begin(List<Acl> create, List<Acl> delete, Consumer<ErrorCode> callback) {
            store.alter(new AclChange(create, delete), false, outcome -> {
                if (outcome instanceof AclStore.Outcome.Refused refused) {
                    message = refused.message();
                    callback.accept(refused.error());
                } else {
                    callback.accept(ErrorCode.NONE);
                }
            });
        }

        ErrorCode alter(List<Acl> create, List<Acl> delete) {
            List<ErrorCode> errors = new ArrayList<>();
            begin(create, delete, errors::add);
            loops.runAll();
            assertThat(errors).hasSize(1);
            return errors.get(0);
        }

        /** Creates them one after the other, as a tool does that waits for each response. */
        void createEach(List<Acl> acls, List<ErrorCode> errors) {
            if (!acls.isEmpty()) {
                begin(acls.subList(0, 1), NONE, error -> {
                    errors.add(error);
                    createEach(acls.subList(1, acls.size()), errors);
                });
            }
        }
    }

    @BeforeEach
    void raiseFormat() {
        Formats.set(ensemble, 3);
    }

    private static List<Acl> acls(String topics, int count) {
        return IntStream.range(0, count)
                .mapToObj(n -> new Acl(
                        Acl.Permission.ALLOW, "app" + n % 97, Access.toTopic(Access.Operation.READ, topics + n), true))
                .toList();
    }

    /** Too many bytes for one request. */
    private static List<Acl> bulk() {
        return acls("b".repeat(240), 2_000);
    }

    private Map<String, String> chunks() {
        return new TreeMap<>(ensemble.tree().contents().subMap(ZkPaths.ACLS + "/", ZkPaths.ACLS + "0"));
    }

    private String root() {
        return ensemble.tree().contents().get(ZkPaths.ACLS);
    }

    private void write(String path, String text) {
        ensemble.tree().set(0, path, text, ZkSession.ANY_VERSION);
    }

    private void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(loops.runOne()).isTrue();
        }
    }

    private void assertNoLeftovers() {
        assertThat(chunks()).hasSameSizeAs(ChunkList.decode(root()).orElseThrow());
        assertThat(ensemble.tree().children(ZkPaths.writers(ZkPaths.ACLS)).value())
                .isEmpty();
    }

    @Test
    void shouldTake5000AtOnceAndRewriteLittleForASmallChange() {
        takeAtOnceAndChangeLittle(5_000);
    }

    @Test
    @Tag("slow")
    void shouldTake50000AtOnceAndRewriteLittleForASmallChange() {
        takeAtOnceAndChangeLittle(50_000);
    }

    private void takeAtOnceAndChangeLittle(int count) {
        List<Acl> all = acls("t", count);
        assertThat(one.alter(all, NONE)).isEqualTo(ErrorCode.NONE);
        assertThat(two.known).isEqualTo(all);
        Map<String, String> before = chunks();
        // A broker that read these again would find them damaged.
        before.keySet().forEach(path -> write(path, "{"));

        assertThat(one.alter(acls("new", 1), List.of(all.get(count * 2 / 5)))).isEqualTo(ErrorCode.NONE);

        Map<String, String> written = chunks();
        written.keySet().removeAll(before.keySet());
        assertThat(root().length() + String.join("", written.values()).length()).isLessThan(70_000);
        assertThat(two.sizesSeen).containsExactly(0, 0, count, count);
        assertThat(two.known.contains(all.get(count * 2 / 5))).isFalse();
        assertNoLeftovers();
    }

    @Test
    void shouldTakeOverTheOneNodeWithoutAMomentInWhichAnEntryIsMissing() {
        Formats.set(ensemble, 2);
        List<Acl> old = acls("old", 2_000);
        one.alter(old, NONE);
        assertThat(one.alter(acls("new", 1), NONE)).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(one.message).contains("2000 ACLs", "upgrade-format");
        assertThat(StoredAcls.decode(root()).orThrow().readable()).isEqualTo(old);
        assertThat(chunks()).isEmpty();

        Formats.set(ensemble, 3);
        one.alter(bulk(), NONE);

        assertThat(two.sizesSeen).containsExactly(0, 2_000, 4_000);
        assertThat(new Broker().known).startsWith(old.toArray(Acl[]::new)).hasSize(4_000);
        assertThat(StoredAcls.decode(root()).isOk()).isFalse();
    }

    @Test
    void shouldKeepWhatANewerVersionWroteWhenItTakesOverTheNode() {
        String denial = "{\"permission\":\"DENY\",\"principal\":\"app\",\"operation\":\"READ\",\"resource\":\"TOPIC\","
                + "\"name\":\"secret\",\"until\":\"noon\"}";
        String node = "{\"version\":1,\"acls\":[" + denial + "],\"later\":7}";
        ensemble.tree().create(0, ZkPaths.ACLS, node, ZkSession.CreateMode.PERSISTENT);

        one.alter(acls("t", 1), NONE);

        assertThat(chunks()).containsValue(node);
        assertThat(new Broker().known)
                .contains(new Acl(Acl.Permission.DENY, "app", Access.toTopic(Access.Operation.READ, "secret")));
    }

    @Test
    void shouldLetEveryBrokerThroughAndNotStarveALargeChange() {
        Broker three = new Broker();
        List<ErrorCode> errors = new ArrayList<>();
        List<Integer> smallOnesBefore = new ArrayList<>();
        one.createEach(acls("a", 100), errors);
        two.createEach(acls("c", 100), errors);
        runUntil(() -> errors.size() == 10);

        three.begin(bulk(), NONE, error -> smallOnesBefore.add(errors.size()));
        acls("d", 1_000).forEach(acl -> three.begin(List.of(acl), NONE, errors::add));
        loops.runAll();

        assertThat(smallOnesBefore.get(0)).isLessThan(15);
        assertThat(errors).hasSize(1_200).containsOnly(ErrorCode.NONE);
        assertThat(one.known).hasSize(3_200).isEqualTo(two.known).isEqualTo(three.known);
        assertThat(ensemble.tree().exists(ZkPaths.ACLS).value().version()).isLessThan(205);
        assertNoLeftovers();
    }

    @Test
    void shouldRefuseOnlyTheChangesOfABatchThatBreakARule() {
        Formats.set(ensemble, 2);
        Acl withHost =
                new Acl(Acl.Permission.DENY, "app", Access.toTopic(Access.Operation.READ, "t"), false, "10.0.0.1");
        List<ErrorCode> errors = new ArrayList<>();

        List.of(acls("a", 1), List.of(withHost), acls("c", 1)).forEach(acls -> one.begin(acls, NONE, errors::add));
        loops.runAll();

        assertThat(errors).containsExactly(ErrorCode.NONE, ErrorCode.FORMAT_TOO_OLD, ErrorCode.NONE);
        assertThat(two.known).hasSize(2);
    }

    @Test
    void shouldWriteNothingForADryRun() {
        List<AclStore.Outcome> outcomes = new ArrayList<>();
        AclChange change = new AclChange(acls("t", 3), NONE);
        Map<String, String> before = ensemble.tree().contents();

        one.store.alter(change, true, outcomes::add);
        loops.runAll();

        assertThat(outcomes).containsExactly(new AclStore.Outcome.Done(change));
        assertThat(ensemble.tree().contents()).isEqualTo(before);
    }

    @Test
    void shouldLoseNothingAndDeleteTheChunksOfABrokerThatDiedInAChange() {
        List<Acl> old = acls("old", 10);
        one.alter(old, NONE);
        one.begin(bulk(), old, error -> {});
        runUntil(() -> chunks().size() > 3);

        one.session.suspend();
        ensemble.end(one.session.sessionId());
        loops.runAll();
        assertThat(new Broker().known).isEqualTo(old);

        loops.advance(WatchedSet.SWEEP_INTERVAL);
        assertNoLeftovers();
        assertThat(two.known).isEqualTo(old);
    }

    @Test
    void shouldNotNameAChunkThatWasDeletedBeforeItsRootWasWritten() {
        one.alter(acls("old", 1), NONE);
        Set<String> old = chunks().keySet();
        one.begin(bulk(), NONE, error -> {});
        runUntil(() -> chunks().size() > 2);

        String staged = chunks().keySet().stream()
                .filter(path -> !old.contains(path))
                .findFirst()
                .orElseThrow();
        ensemble.tree().delete(0, staged, ZkSession.ANY_VERSION);
        loops.runAll();

        assertThat(two.known).hasSize(2_001);
        assertNoLeftovers();
    }

    @Test
    void shouldNotWaitForEverForABrokerThatHangsInItsTurn() {
        one.alter(NONE, NONE);
        ensemble.tree()
                .create(
                        two.session.sessionId(),
                        ZkPaths.writers(ZkPaths.ACLS) + "/1-f",
                        "",
                        ZkSession.CreateMode.EPHEMERAL);
        List<ErrorCode> errors = new ArrayList<>();

        one.begin(acls("t", 1), NONE, errors::add);
        loops.runAll();
        assertThat(errors).isEmpty();
        loops.advance(WriterQueue.PATIENCE);

        assertThat(errors).containsExactly(ErrorCode.NONE);
        assertNoLeftovers();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "garbled", "emptied"})
    void shouldAllowNothingAndChangeNothingUntilADamagedChunkIsRepaired(String damage) {
        List<Acl> all = acls("t", 600);
        one.alter(all, NONE);
        String path = chunks().keySet().iterator().next();
        String text = chunks().get(path);
        ensemble.tree().delete(0, path, ZkSession.ANY_VERSION);
        if (!damage.equals("missing")) {
            String damaged = damage.equals("garbled") ? "x".repeat(text.length()) : "{\"version\":1}";
            ensemble.tree().create(0, path, damaged, ZkSession.CreateMode.PERSISTENT);
        }
        Map<String, String> before = chunks();

        Broker started = new Broker();
        assertThat(started.alter(acls("new", 1), NONE)).isEqualTo(ErrorCode.INVALID_CONFIG);
        loops.advance(WatchedSet.SWEEP_INTERVAL);
        assertThat(started.message).contains(path);
        assertThat(started.sizesSeen).containsExactly(0);
        assertThat(started.store.unreadable()).isOne();
        assertThat(chunks()).isEqualTo(before);

        ensemble.tree().delete(0, path, ZkSession.ANY_VERSION);
        ensemble.tree().create(0, path, text, ZkSession.CreateMode.PERSISTENT);
        loops.advance(Duration.ofSeconds(5));
        assertThat(started.known).isEqualTo(all);
    }

    @Test
    void shouldRevokeAnEntryThatARepairHasLeftInTwoChunks() {
        List<Acl> all = acls("t", 200);
        one.alter(all, NONE);
        String text = chunks().values().iterator().next();
        ensemble.tree().create(0, ZkPaths.ACLS + "/a-1", text, ZkSession.CreateMode.PERSISTENT);
        write(ZkPaths.ACLS, root().replace("}}", ",\"a-1\":" + text.length() + "}}"));
        loops.runAll();

        one.alter(NONE, all.subList(0, 1));

        assertThat(two.known).isEqualTo(all.subList(1, 200));
    }

    @Test
    void shouldGoBackToARestoredBackup() {
        List<Acl> all = acls("t", 600);
        one.alter(all, NONE);
        ZkTree backup = ensemble.tree().backup();
        one.alter(acls("new", 300), all.subList(0, 300));

        ensemble.tree().restore(backup);
        for (Broker broker : List.of(one, two)) {
            ensemble.end(broker.session.sessionId());
            broker.session.connect();
        }
        loops.runAll();
        assertThat(two.known).isEqualTo(all);

        one.alter(acls("other", 300), NONE);
        assertThat(two.known).hasSize(900).isEqualTo(new Broker().known);
    }

    @Test
    void shouldJoinChunksThatDeletionsHaveMadeSmall() {
        List<Acl> all = acls("t", 2_048);
        one.alter(all, NONE);

        for (int end = all.size(); end > 0; end -= ChunkPlan.MAX_ENTRIES) {
            one.alter(NONE, all.subList(end - ChunkPlan.MAX_ENTRIES + 1, end));
        }

        assertThat(two.known).hasSize(8);
        assertThat(chunks()).hasSize(1);
    }

    /** Each change moves a whole group of entries, which lie in several chunks. So a mixed set has a group of another size. */
    @Test
    void shouldNeverShowAMixedSetWhileRequestsAndSessionsAreLost() {
        long seed = Long.getLong("tidemark.seed", 44);
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<Broker> brokers = List.of(one, two, new Broker());
        one.alter(acls("base", 250), NONE);
        Set<Acl> confirmed = new HashSet<>();
        List<ErrorCode> errors = new ArrayList<>();
        brokers.forEach(
                broker -> broker.onChange = acls -> assertThat(acls.size() % 50).isZero());
        brokers.forEach(broker -> broker.sizesSeen.clear());

        for (int change = 0; change < 150; change++) {
            List<Acl> group = acls("g" + change + "-", 50);
            List<Acl> deleted = change >= 20 ? acls("g" + (change - 20) + "-", 50) : NONE;
            boolean stays = change >= 130;
            brokers.get(random.nextInt(3)).begin(group, deleted, error -> {
                errors.add(error);
                if (error == ErrorCode.NONE && stays) {
                    confirmed.addAll(group);
                }
            });
            for (int steps = random.nextInt(60); steps > 0; steps--) {
                loops.runOne();
            }
            disturb(brokers.get(random.nextInt(3)).session, random.nextInt(12));
            if (random.nextInt(4) == 0) {
                loops.advance(Duration.ofSeconds(1));
            }
        }
        loops.advance(WatchedSet.SWEEP_INTERVAL.multipliedBy(3));

        assertThat(errors).hasSize(150).contains(ErrorCode.NONE, ErrorCode.BROKER_NOT_AVAILABLE);
        List<Acl> stored = new Broker().known;
        assertThat(stored).containsAll(confirmed);
        for (Broker broker : brokers) {
            assertThat(broker.known).isEqualTo(stored);
            assertThat(broker.sizesSeen).allMatch(size -> size >= 250);
        }
        assertNoLeftovers();
    }

    private void disturb(ManualZkSession session, int fault) {
        if (fault == 0) {
            session.loseReplies(1);
        } else if (fault == 1) {
            session.loseRequests(1);
        } else if (fault == 2) {
            ensemble.end(session.sessionId());
            session.connect();
        }
    }
}
