package io.tidemark.cli.console.sample;

import io.tidemark.cli.cluster.HealthPoll;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterUsage;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;

/** The samples that several sections show, and their histories. Each has its own sampler, so a slow or refused one holds up no other. */
public final class ClusterWatch {
    private static final Duration LIVE_PERIOD = Duration.ofMillis(500);
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** A client retries until its timeout, so the time without a response tells of a lost connection sooner than a failure does. */
    private static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(4);

    /** For one broker's list of replicas. */
    private static final Duration REPLICAS_TIMEOUT = Duration.ofSeconds(3);

    private final Admin admin;
    private final Sampling sampling;
    private final History bytesIn = new History();
    private final History bytesOut = new History();
    private final Histories<String> topicBytes = new Histories<>();
    private final Histories<String> topicRecords = new Histories<>();
    private final Sampler<Metadata> live;
    private final Sampler<Checked> checked;
    private final Sampler<List<BrokerStatus>> known;
    private final Sampler<Storage> storage;
    private final Sampler<ClusterUsage> usage;

    // Each is confined to its sampler's thread.
    private Metadata lastLive;
    private boolean isLiveFailing;
    private Storage lastStorage = Storage.NONE;

    private record Checked(ClusterHealth health, Metadata metadata) {}

    /** @param first the live brokers now */
    public ClusterWatch(Admin admin, Metadata first, Duration timeout, Sampling sampling) {
        this.admin = admin;
        this.sampling = sampling;
        this.lastLive = first;
        this.live = sampling.start(
                Pace.steady(LIVE_PERIOD),
                Sample.of("the list of live brokers", first, sampling.clock().wallMs()),
                this::readLive);
        // A sampler starts at once, so it must come after those that it reads.
        this.known = sampling.every(
                PERIOD, "the states of brokers", () -> admin.describeBrokers().join());
        this.checked = sampling.every(PERIOD, "the topics and the cluster's health", () -> check(timeout));
        this.storage = sampling.every(PERIOD, "sizes and rates", this::readStorage);
        this.usage = sampling.every(PERIOD, "the clients' throughput", this::readUsage);
    }

    /** Without topics, so it is cheap in a cluster of any size, and the first to show a lost broker or connection. */
    public Sample<Metadata> live() {
        return live.latest();
    }

    /** @param live as {@link #live} returned it */
    public static boolean isUnreachable(Sample<?> live, long nowMs) {
        return live.failure() != null || nowMs - live.atMs() > UNREACHABLE_AFTER.toMillis();
    }

    /** With the topics that the user may see. */
    public Sample<Metadata> metadata() {
        return checked.latest().map(Checked::metadata);
    }

    /** Without its members. */
    public Sample<ClusterHealth> health() {
        return checked.latest().map(Checked::health);
    }

    /** The controller's list, which also has the brokers that are down. */
    public Sample<List<BrokerStatus>> known() {
        return known.latest();
    }

    public Sample<Storage> storage() {
        return storage.latest();
    }

    public Sample<ClusterUsage> usage() {
        return usage.latest();
    }

    /** What all clients produce in a second. */
    public List<History.Point> bytesIn() {
        return bytesIn.points();
    }

    /** What all clients consume in a second. */
    public List<History.Point> bytesOut() {
        return bytesOut.points();
    }

    /** {@link Storage.Rate#bytes} of a topic. */
    public List<History.Point> bytesIn(String topic) {
        return topicBytes.points(topic);
    }

    /** {@link Storage.Rate#records} of a topic. */
    public List<History.Point> recordsIn(String topic) {
        return topicRecords.points(topic);
    }

    private Metadata readLive() {
        boolean hadFailed = isLiveFailing;
        isLiveFailing = true;
        Metadata now = admin.describeLiveBrokers().join();
        isLiveFailing = false;
        if (hadFailed || !now.brokers().keySet().equals(lastLive.brokers().keySet())) {
            sampling.refresh();
        }
        lastLive = now;
        return now;
    }

    private Checked check(Duration timeout) {
        Metadata now = admin.describeLiveBrokers().join();
        ClusterHealth health = known().isRefused()
                ? HealthPoll.askWithoutClusterRight(admin, now, timeout)
                : HealthPoll.ask(admin, now, timeout);
        // Each member holds its own copy of the whole metadata.
        return new Checked(
                new ClusterHealth(new TreeMap<>(), health.problems(), health.warnings()),
                health.newestMetadata().orElseGet(() -> admin.describeCluster().join()));
    }

    /** Brokers audit each refusal, so only the sampler of {@link #known} finds out whether the user has the right. */
    private void requireClusterRight() {
        if (known().isRefused()) {
            throw new TidemarkException(ErrorCode.AUTHORIZATION_FAILED, "DESCRIBE on the cluster is needed");
        }
    }

    private Storage readStorage() {
        requireClusterRight();
        Map<Integer, CompletableFuture<BrokerReplicas>> asked = new TreeMap<>();
        for (Metadata.Broker broker :
                admin.describeLiveBrokers().join().brokers().values()) {
            asked.put(broker.id(), admin.describeReplicas(broker.client()));
        }
        long nowNs = sampling.clock().monotonicNs();
        long nowMs = sampling.clock().wallMs();
        lastStorage = lastStorage.next(Responses.ofThoseWhoRespond(asked, REPLICAS_TIMEOUT), nowNs);
        lastStorage.topics().forEach((name, totals) -> {
            if (totals.rate() != null) {
                topicBytes.add(name, nowMs, totals.rate().bytes());
                topicRecords.add(name, nowMs, totals.rate().records());
            }
        });
        metadata().find().map(metadata -> metadata.topics().keySet()).ifPresent(names -> {
            topicBytes.retain(names::contains);
            topicRecords.retain(names::contains);
        });
        return lastStorage;
    }

    private ClusterUsage readUsage() {
        requireClusterRight();
        ClusterUsage now = admin.surveyUsage(Set.of()).join();
        long nowMs = sampling.clock().wallMs();
        bytesIn.add(nowMs, sum(now, ClientUsage::bytesInPerSecond));
        bytesOut.add(nowMs, sum(now, ClientUsage::bytesOutPerSecond));
        return now;
    }

    private static double sum(ClusterUsage usage, ToDoubleFunction<ClientUsage> figure) {
        return usage.byBroker().values().stream()
                .flatMap(broker -> broker.clients().stream())
                .mapToDouble(figure)
                .sum();
    }
}
