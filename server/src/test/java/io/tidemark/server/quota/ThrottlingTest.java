package io.tidemark.server.quota;

import static io.tidemark.model.QuotaEntity.Part.ABSENT;
import static io.tidemark.model.QuotaEntity.Part.DEFAULT;
import static io.tidemark.model.QuotaEntity.Part.named;
import static io.tidemark.model.QuotaKey.CONNECTION_CREATION_RATE;
import static io.tidemark.model.QuotaKey.CONSUMER_BYTE_RATE;
import static io.tidemark.model.QuotaKey.CONTROLLER_MUTATION_RATE;
import static io.tidemark.model.QuotaKey.PRODUCER_BYTE_RATE;
import static io.tidemark.model.QuotaKey.REQUEST_PERCENTAGE;
import static io.tidemark.server.quota.Throttle.Kind.COORDINATION;
import static io.tidemark.server.quota.Throttle.Kind.FETCH;
import static io.tidemark.server.quota.Throttle.Kind.OTHER;
import static io.tidemark.server.quota.Throttle.Kind.PARTITION_CHANGE;
import static io.tidemark.server.quota.Throttle.Kind.PRODUCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.Principal;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaKey;
import io.tidemark.server.api.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ThrottlingTest {
    private static final QuotaEntity EACH_USER = QuotaEntity.ofClient(DEFAULT, ABSENT);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private final LoopLoad loop = new LoopLoad();
    private boolean areFetchesQueued;
    private final Throttling throttling = new Throttling(scheduler.clock(), () -> areFetchesQueued);
    private long total;

    private void set(QuotaEntity entity, QuotaKey key, double value) {
        throttling.adopt(List.of(new ClientQuota(entity, Map.of(key, value))));
    }

    private Throttle connect(String user, String clientId) {
        return throttling.open(ClientName.of(new Principal(user), "10.0.0.1", clientId), loop, scheduler::schedule);
    }

    /** A client that sends its next request a millisecond after it may. */
    private void repeat(Throttle connection, Throttle.Kind kind, Consumer<Throttle> request) {
        connection.afterWait(kind, () -> {
            request.accept(connection);
            scheduler.schedule(Duration.ofMillis(1), () -> repeat(connection, kind, request));
        });
    }

    private void produce(Throttle connection, int bytes) {
        total += bytes;
        connection.produced(bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void shouldHoldProducersToTheirRateHoweverManyConnectionsTheyHave(int connections) {
        set(EACH_USER, PRODUCER_BYTE_RATE, 1e6);

        for (int i = 0; i < connections; i++) {
            repeat(connect("ann", "id" + i), PRODUCE, connection -> produce(connection, 20_000));
        }
        scheduler.advance(MINUTE);

        assertThat(total).isCloseTo(61_000_000, withinPercentage(2));
    }

    /** Each gets records in its turn: linkedin/kafka#514. */
    @ParameterizedTest
    @ValueSource(ints = {1, 200})
    void shouldHoldConsumersToTheirRateAndStarveNone(int connections) {
        set(EACH_USER, CONSUMER_BYTE_RATE, 1e6);
        int[] fetches = new int[connections];

        IntStream.range(0, connections)
                .forEach(i -> repeat(connect("ann", "app"), FETCH, connection -> {
                    int bytes = connection.fetchMaxBytes();
                    total += bytes;
                    fetches[i]++;
                    connection.fetched(bytes);
                }));
        scheduler.advance(MINUTE.multipliedBy(10));

        assertThat(total).isCloseTo(606_000_000, withinPercentage(1));
        assertThat(IntStream.of(fetches).min().orElseThrow()).isGreaterThanOrEqualTo(59);
    }

    /** KAFKA-10162. */
    @Test
    void shouldAllowABurstOfOneSecondAndChargeOnlyTheRest() {
        set(EACH_USER, PRODUCER_BYTE_RATE, 1_000);
        Throttle connection = connect("ann", "");

        connection.produced(1_000);
        assertThat(connection.throttleTimeMs(PRODUCE)).isZero();
        connection.produced(500);

        assertThat(connection.throttleTimeMs(PRODUCE)).isEqualTo(500);
        assertThat(List.of(FETCH, COORDINATION, OTHER)).allMatch(kind -> connection.waitNs(kind) == 0);
    }

    /** A client that waits out the time itself must not wait again: redpanda#18218. */
    @Test
    void shouldCountAWaitOnce() {
        set(EACH_USER, PRODUCER_BYTE_RATE, 1_000);
        Throttle connection = connect("ann", "");
        connection.produced(3_000);

        scheduler.advance(Duration.ofMillis(connection.throttleTimeMs(PRODUCE)));

        assertThat(connection.waitNs(PRODUCE)).isZero();
        assertThat(throttling.waited("producer_byte_rate")).hasSeconds(2);
    }

    @Test
    void shouldCapTheWaitAndKeepTheDebtAcrossReconnects() {
        set(EACH_USER, PRODUCER_BYTE_RATE, 1_000);
        Throttle first = connect("ann", "");
        first.produced(26_000);
        assertThat(first.throttleTimeMs(PRODUCE)).isEqualTo(10_000);

        scheduler.advance(Duration.ofSeconds(20));

        assertThat(connect("ann", "another id").throttleTimeMs(PRODUCE)).isEqualTo(5_000);
        assertThat(connect("bob", "").throttleTimeMs(PRODUCE)).isZero();
    }

    @Test
    void shouldBoundADebtAndForgiveItWhenTheQuotaChanges() {
        set(EACH_USER, PRODUCER_BYTE_RATE, 1);
        Throttle connection = connect("ann", "");
        connection.produced(Long.MAX_VALUE);
        assertThat(connection.debtNs(PRODUCE)).isEqualTo(QuotaBuckets.MAX_DEBT_NS);

        set(EACH_USER, PRODUCER_BYTE_RATE, 1_000);

        assertThat(connection.debtNs(PRODUCE)).isZero();
    }

    @Test
    void shouldNotReviveADebtWhenAQuotaIsSetAgain() {
        set(EACH_USER, PRODUCER_BYTE_RATE, 1_000);
        connect("ann", "").produced(100_000);

        throttling.adopt(List.of());
        set(EACH_USER, PRODUCER_BYTE_RATE, 1_000);

        assertThat(connect("ann", "").debtNs(PRODUCE)).isZero();
    }

    @Test
    void shouldKeepDebtsWhenAnotherEntryChanges() {
        List<QuotaEntity> entities = List.of(
                EACH_USER,
                QuotaEntity.ofClient(named("ann"), ABSENT),
                QuotaEntity.ofClient(named("ann"), DEFAULT),
                QuotaEntity.ofClient(DEFAULT, named("app")),
                QuotaEntity.ofClient(ABSENT, named("app")),
                QuotaEntity.ofClient(ABSENT, DEFAULT));
        ClientQuota ofAddresses = new ClientQuota(QuotaEntity.ofIp(DEFAULT), Map.of(CONNECTION_CREATION_RATE, 0.5));
        ClientQuota other =
                new ClientQuota(QuotaEntity.ofClient(named("bob"), ABSENT), Map.of(PRODUCER_BYTE_RATE, 5.0));
        for (QuotaEntity entity : entities) {
            ClientQuota own = new ClientQuota(entity, Map.of(PRODUCER_BYTE_RATE, 1_000.0));
            throttling.adopt(List.of(own, ofAddresses));
            connect("ann", "app").produced(3_000);
            throttling.accept("10.0.0.1");

            throttling.adopt(List.of(own, ofAddresses, other));

            assertThat(connect("ann", "app").throttleTimeMs(PRODUCE))
                    .as("%s", entity)
                    .isEqualTo(2_000);
            assertThat(throttling.accept("10.0.0.1").delay()).hasSeconds(1);
            throttling.adopt(List.of());
        }
    }

    @Test
    void shouldShareABucketWhereTheNamesAgreeInTheEntrysParts() {
        set(QuotaEntity.ofClient(ABSENT, DEFAULT), PRODUCER_BYTE_RATE, 1_000);
        connect("ann", "app").produced(2_000);

        assertThat(connect("bob", "app").throttleTimeMs(PRODUCE)).isEqualTo(1_000);
        assertThat(connect("ann", "other").throttleTimeMs(PRODUCE)).isZero();
    }

    @Test
    void shouldKnowAClientWithoutANameAsKafkaDoes() {
        set(QuotaEntity.ofClient(named("ANONYMOUS"), ABSENT), PRODUCER_BYTE_RATE, 1_000);
        Throttle connection = throttling.open(Caller.ANONYMOUS.clientName(), loop, scheduler::schedule);

        connection.produced(2_000);

        assertThat(connection.throttleTimeMs(PRODUCE)).isEqualTo(1_000);
        assertThat(connect("anonymous", "").throttleTimeMs(PRODUCE)).isZero();
    }

    @Test
    void shouldHoldRequestsToTheirPartOfAThread() {
        set(EACH_USER, REQUEST_PERCENTAGE, 5);

        repeat(connect("ann", ""), COORDINATION, connection -> {
            total += 1_000_000;
            connection.handled(COORDINATION, 1_000_000);
        });
        scheduler.advance(MINUTE);

        assertThat(total).isCloseTo(3_050_000_000L, withinPercentage(1));
    }

    @Test
    void shouldDelayAHeartbeatByAtMostASecondHoweverMuchTimeItsClientOwes() {
        set(EACH_USER, REQUEST_PERCENTAGE, 1);
        Throttle connection = connect("ann", "");

        connection.handled(COORDINATION, Duration.ofMillis(500).toNanos());

        assertThat(Duration.ofNanos(connection.debtNs(COORDINATION))).hasSeconds(49);
        assertThat(connection.throttleTimeMs(COORDINATION)).isEqualTo(1_000);
        assertThat(connect("ann", "").throttleTimeMs(OTHER)).isEqualTo(1_000);
    }

    @Test
    void shouldRefundPartitionsThatWereNotChanged() {
        set(EACH_USER, CONTROLLER_MUTATION_RATE, 0.5);
        Throttle connection = connect("ann", "");
        connection.changedPartitions(2);
        assertThat(connection.throttleTimeMs(PARTITION_CHANGE)).isEqualTo(3_000);
        assertThat(connect("ann", "").mayChangePartitions()).isFalse();

        connection.changedPartitions(-2);

        assertThat(connection.throttleTimeMs(PARTITION_CHANGE)).isZero();
        assertThat(connection.mayChangePartitions()).isTrue();
    }

    @Test
    void shouldDelayConnectionsAboveTheirRateAndThenCloseThem() {
        set(QuotaEntity.ofIp(DEFAULT), CONNECTION_CREATION_RATE, 2);

        List<String> verdicts = IntStream.range(0, 7)
                .mapToObj(i -> throttling.accept("10.0.0.1"))
                .map(verdict -> verdict.isAccepted() + " " + verdict.delay().toMillis())
                .toList();

        assertThat(verdicts)
                .containsExactly("true 0", "true 0", "true 0", "true 500", "true 1000", "false 1000", "false 1000");
        assertThat(throttling.accept("10.0.0.2").delay()).isZero();
        scheduler.advance(Duration.ofMillis(1_500));
        assertThat(throttling.accept("10.0.0.1").delay()).isZero();
    }

    @Test
    void shouldShowWhoUsesTheBrokerAndWhoWaitsUntilTheyAreIdle() {
        set(QuotaEntity.ofClient(named("ann"), ABSENT), PRODUCER_BYTE_RATE, 1e6);
        Throttle connection = connect("ann", "app");
        for (int i = 0; i < 200; i++) {
            connection.produced(i == 0 ? 1_100_000 : 100_000);
            connection.handled(PRODUCE, 2_000_000);
            scheduler.advance(Duration.ofMillis(100));
        }

        assertThat(throttling.usage())
                .containsExactly(new ClientUsage("ann", "", "app", 1e6, 0, 10, 2, 100, List.of("producer_byte_rate")));
        scheduler.advance(Duration.ofNanos(2 * Usage.PERIOD_NS));
        assertThat(throttling.usage()).isEmpty();
    }

    @Test
    void shouldBoundItsTablesAndStillThrottle() {
        set(QuotaEntity.ofClient(ABSENT, DEFAULT), PRODUCER_BYTE_RATE, 1_000);
        Throttle connection = connect("ann", "");
        for (int i = 0; i < QuotaBuckets.MAX_BUCKETS + 100; i++) {
            connection.identify("id" + i);
            connection.produced(100);
        }
        assertThat(throttling.usage()).hasSize(UsageTable.MAX_CLIENTS + 1);
        assertThat(throttling.buckets().size()).isEqualTo(QuotaBuckets.MAX_BUCKETS + 1);
        assertThat(connection.throttleTimeMs(PRODUCE)).isEqualTo(9_000);

        scheduler.advance(MINUTE);
        connection.produced(1);

        assertThat(throttling.buckets().size()).isOne();
    }

    @Test
    void shouldSlowAHeavyClientButNotItsHeartbeatsWhenALightOneWaitsForTheLoop() {
        Throttle heavy = connect("ann", "");
        Throttle light = connect("bob", "");

        everyMillisecond(() -> {
            loop.passed(0, LoopLoad.LONG_PASS_NS);
            heavy.produced(4_000_000);
            heavy.handled(COORDINATION, 1_000);
            light.produced(400);
        });

        assertThat(heavy.waitNs(PRODUCE)).isPositive();
        assertThat(heavy.waitNs(COORDINATION)).isZero();
        assertThat(connect("ann", "").waitNs(PRODUCE)).isPositive();
        assertThat(throttledClients()).containsExactly("ann");
    }

    @Test
    void shouldSlowNobodyForLongPassesOfALoopThatIsMostlyIdle() {
        Throttle heavy = connect("ann", "");
        Throttle light = connect("bob", "");

        everyMillisecond(() -> {
            loop.passed(2 * LoopLoad.LONG_PASS_NS, LoopLoad.LONG_PASS_NS);
            heavy.produced(4_000_000);
            light.produced(400);
        });

        assertThat(throttledClients()).isEmpty();
    }

    @Test
    void shouldDivideTheMemoryForRequestsAndForResponses() {
        List<Throttle> clients = List.of(connect("producer", ""), connect("consumer", ""), connect("light", ""));
        areFetchesQueued = true;

        everyMillisecond(() -> {
            clients.get(0).produced(1_000_000);
            clients.get(1).fetched(1_000_000);
            clients.get(2).waitedForMemory();
            clients.get(2).produced(100);
            clients.get(2).fetched(100);
        });

        assertThat(throttledClients()).containsExactlyInAnyOrder("producer", "consumer");
    }

    @Test
    void shouldDivideTheTimeOfADisk() {
        ManualEventLoops loops = new ManualEventLoops(scheduler);
        DiskReads disk = new DiskReads(loops.open("cold"), scheduler.clock());
        Throttle heavy = connect("ann", "");
        Throttle light = connect("bob", "");
        Throttle cached = connect("cached", "");

        for (int i = 0; i < 50; i++) {
            disk.execute(() -> read(heavy, DiskReads.LONG_WAIT_NS));
            disk.execute(() -> read(light, 100_000));
            loops.runAll();
            cached.fetched(100_000_000);
        }

        assertThat(throttledClients()).containsExactly("ann");
    }

    private void read(Throttle consumer, long timeNs) {
        scheduler.clock().advance(Duration.ofNanos(timeNs));
        consumer.fetched(1_000);
    }

    private void everyMillisecond(Runnable load) {
        for (int i = 0; i < 1_000; i++) {
            load.run();
            scheduler.advance(Duration.ofMillis(1));
        }
    }

    private List<String> throttledClients() {
        return throttling.usage().stream()
                .filter(usage -> usage.throttledBy().contains(ClientUsage.FAIR_SHARE))
                .map(ClientUsage::user)
                .toList();
    }
}
