package io.tidemark.coordination.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.zookeeper.ManualZkSession;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import io.tidemark.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QuotaStoreTest {
    private static final QuotaKey IN = QuotaKey.PRODUCER_BYTE_RATE;
    private static final QuotaKey TIME = QuotaKey.REQUEST_PERCENTAGE;

    private final ManualEventLoops loops = new ManualEventLoops(new ManualScheduler(new ManualClock()));
    private final EventLoop loop = loops.open("brokers");
    private final ManualZkSession.Ensemble ensemble = new ManualZkSession.Ensemble();
    private final Broker one = new Broker();
    private final Broker two = new Broker();

    private final class Broker {
        final ManualZkSession session = ensemble.client(loop);
        final QuotaStore store;
        List<ClientQuota> known = List.of();

        Broker() {
            store = new QuotaStore(session, loop, quotas -> known = quotas);
            store.start();
            session.connect();
            loops.runAll();
        }

        QuotaStore.Outcome alter(boolean validateOnly, QuotaChange... changes) {
            List<QuotaStore.Outcome> outcomes = new ArrayList<>();
            store.alter(List.of(changes), validateOnly, outcomes::add);
            loops.runAll();
            assertThat(outcomes).hasSize(1);
            return outcomes.get(0);
        }
    }

    @BeforeEach
    void setFormat() {
        Formats.set(ensemble, 3);
    }

    @Test
    void shouldChangeOnlyTheNamedKeysAndDropAnEmptyEntry() {
        one.alter(false, set(user("a"), IN, 1), set(user("a"), TIME, 0.5), set(user("b"), IN, 2));

        QuotaStore.Outcome outcome = two.alter(false, remove(user("a"), IN), remove(user("b"), IN));

        assertThat(outcome.before())
                .containsExactly(new ClientQuota(user("a"), Map.of(IN, 1.0, TIME, 0.5)), quota(user("b"), IN, 2));
        assertThat(one.known).containsExactly(quota(user("a"), TIME, 0.5));
    }

    @Test
    void shouldChangeNothingInADryRun() {
        assertThat(one.alter(true, set(user("a"), IN, 1)).before())
                .containsExactly(new ClientQuota(user("a"), Map.of()));
        assertThat(one.known).isEmpty();
        assertThat(new Broker().known).isEmpty();
    }

    // KAFKA-16222, KAFKA-16411
    @Test
    void shouldKeepEveryNameApartFromTheDefaultAndFromOtherParts() {
        List<QuotaEntity> entities = new ArrayList<>(List.of(
                QuotaEntity.ofClient(Part.DEFAULT, Part.ABSENT),
                QuotaEntity.ofClient(Part.DEFAULT, Part.DEFAULT),
                QuotaEntity.ofClient(Part.ABSENT, Part.DEFAULT)));
        for (String name : List.of("<default>", "(default)", "true", "CN=a/b, O=%2F", "a client-id=b", "\"\\\0\n")) {
            entities.add(user(name));
            entities.add(QuotaEntity.ofClient(Part.ABSENT, Part.named(name)));
            entities.add(QuotaEntity.ofClient(Part.named("a"), Part.named(name)));
        }

        entities.forEach(entity -> one.alter(false, set(entity, IN, 1)));

        assertThat(new Broker().known).extracting(ClientQuota::entity).containsExactlyInAnyOrderElementsOf(entities);
    }

    @Test
    void shouldApplyAllChangesThatTwoBrokersMakeAtOnce() {
        List<ErrorCode> errors = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            (i % 2 == 0 ? one : two)
                    .store.alter(List.of(set(user("u" + i), IN, 1)), false, done -> errors.add(done.error()));
        }
        loops.runAll();

        assertThat(errors).hasSize(200).containsOnly(ErrorCode.NONE);
        assertThat(one.known).hasSize(200).isEqualTo(two.known);
    }

    @Test
    void shouldHoldAQuotaForEachOfTenThousandUsersFromFormat3On() {
        QuotaChange[] all = IntStream.range(0, 10_000)
                .mapToObj(i -> new QuotaChange(
                        user("CN=service-" + i + ",OU=payments,O=example"),
                        Map.of(IN, 1e7, QuotaKey.CONSUMER_BYTE_RATE, 2e7, TIME, 50.0),
                        Set.of()))
                .toArray(QuotaChange[]::new);
        Formats.set(ensemble, 2);
        assertThat(one.alter(false, set(user("a"), IN, 1)).error()).isEqualTo(ErrorCode.NONE);
        assertThat(one.alter(false, all).message()).contains("upgrade-format");

        Formats.set(ensemble, 3);

        assertThat(one.alter(false, all).error()).isEqualTo(ErrorCode.NONE);
        assertThat(two.known).hasSize(10_001).endsWith(quota(user("a"), IN, 1));
    }

    @Test
    void shouldSkipAndKeepWhatItCannotRead() {
        String narrower = "{\"user\":\"a\",\"topic\":\"t\",\"values\":{\"producer_byte_rate\":1}}";
        write("{\"quotas\":[" + narrower + ",{\"user\":\"b\",\"values\":{\"producer_byte_rate\":2,\"newer\":3}},"
                + "{\"user\":\"c\",\"values\":{\"producer_byte_rate\":0}}]}");
        assertThat(one.known).containsExactly(quota(user("b"), IN, 2));
        assertThat(one.store.unreadable()).isEqualTo(3);

        one.alter(false, remove(user("b"), IN), set(user("c"), IN, 4));

        assertThat(two.known).containsExactly(quota(user("c"), IN, 4));
        assertThat(two.store.unreadable()).isEqualTo(2);
    }

    @Test
    void shouldNotOverwriteANodeThatItCannotRead() {
        write("{\"quotas\":");

        assertThat(one.alter(false, set(user("a"), IN, 1)).error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(one.known).isEmpty();
        assertThat(one.store.unreadable()).isOne();
    }

    private void write(String text) {
        one.session.create(ZkPaths.QUOTAS, text, ZkSession.CreateMode.PERSISTENT, created -> {});
        loops.runAll();
    }

    private static QuotaEntity user(String name) {
        return QuotaEntity.ofClient(Part.named(name), Part.ABSENT);
    }

    private static ClientQuota quota(QuotaEntity entity, QuotaKey key, double value) {
        return new ClientQuota(entity, Map.of(key, value));
    }

    private static QuotaChange set(QuotaEntity entity, QuotaKey key, double value) {
        return new QuotaChange(entity, Map.of(key, value), Set.of());
    }

    private static QuotaChange remove(QuotaEntity entity, QuotaKey key) {
        return new QuotaChange(entity, Map.of(), Set.of(key));
    }
}
