package io.tidemark.chaos.run;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.Throttled;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.ClientThread;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.Endpoint;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Sets and changes byte quotas while faults strike, and samples who is throttled. The quotas are above the workload's mean rate, so
 * nobody falls behind for good. Its large records and rereads exceed them, which leaves waits of a second or two.
 */
final class QuotaOperator implements AutoCloseable {
    private static final Duration CHANGE_PERIOD = Duration.ofSeconds(10);
    private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private static final int LEAST_PRODUCE_BYTES = 48 << 10;
    private static final int LEAST_FETCH_BYTES = 160 << 10;

    /** With its part of a batch's header and of the large records. */
    private static final int MEAN_RECORD_BYTES = 112;

    /** How often the consumers together read each record, at most. */
    private static final int READS = 5;

    /** All clients of an account share this one; in plaintext, all clients. */
    private static final QuotaEntity USER = QuotaEntity.ofClient(Part.DEFAULT, Part.ABSENT);

    private static final QuotaEntity CLIENT_ID = QuotaEntity.ofClient(Part.ABSENT, Part.DEFAULT);

    private final Cluster cluster;
    private final Recording recording;
    private final List<Endpoint> brokers;
    private final Admin admin;
    private final Random random;
    private final ClientThread loop = new ClientThread("chaos-quotas");
    private final List<Cancellable> timers = new ArrayList<>();
    private final AtomicReference<Throttled> throttled = new AtomicReference<>(Throttled.NONE);

    // Confined to the loop.
    private int attempts;
    private CompletableFuture<Boolean> lastChange = CompletableFuture.completedFuture(true);

    QuotaOperator(Cluster cluster, Recording recording) {
        this.cluster = cluster;
        this.recording = recording;
        this.brokers = cluster.brokers().stream().map(cluster::client).toList();
        this.admin = Tidemark.admin(
                new Admin.Settings(brokers, CALL_TIMEOUT), cluster.operator().tls());
        this.random = new Random(recording.info().seed());
    }

    void start() {
        loop.execute(() -> {
            change();
            timers.add(loop.scheduleEvery(CHANGE_PERIOD, this::change));
            timers.add(loop.scheduleEvery(SAMPLE_PERIOD, this::sample));
        });
    }

    /** Removes the quotas, so that the final read is not slowed, and records the totals. Fails the run if nobody was throttled. */
    void finish() {
        CompletableFuture.runAsync(() -> timers.forEach(Cancellable::cancel), loop)
                .thenCompose(stopped -> lastChange)
                .join();
        Throttled totals = Objects.requireNonNull(throttled.get());
        RunFolder.write(recording.folder().throttled(), totals);
        if (totals.nativeMs() + totals.kafkaMs() == 0) {
            recording.expectationFailed("a quota throttles some client");
        }
        Duration limit = Duration.ofMillis(recording.info().promises().recoveryMs());
        if (!cluster.await(() -> alter(removal(USER), removal(CLIENT_ID)).join(), limit)) {
            recording.expectationFailed(
                    "not within " + limit.toSeconds() + " s after the final heal: the quotas are removed");
        }
    }

    @Override
    public void close() {
        loop.close();
        admin.close();
    }

    /** Two times in three all clients share one amount, so that light ones are throttled too. */
    private void change() {
        WorkloadPlan plan = recording.info().workload();
        int moreRecords =
                Math.max(0, plan.recordsPerSecond() - WorkloadPlan.of(1).recordsPerSecond());
        long moreBytes = (long) moreRecords * MEAN_RECORD_BYTES / plan.brokers();
        Map<QuotaKey, Double> values = Map.of(
                QuotaKey.PRODUCER_BYTE_RATE, draw(LEAST_PRODUCE_BYTES) + moreBytes,
                QuotaKey.CONSUMER_BYTE_RATE, draw(LEAST_FETCH_BYTES) + READS * moreBytes);
        boolean isShared = ++attempts % 3 != 0;
        QuotaChange set = new QuotaChange(isShared ? USER : CLIENT_ID, values, Set.of());
        lastChange = alter(set, removal(isShared ? CLIENT_ID : USER)).thenApply(confirmed -> {
            recording.history().note("quotas", List.of(set.entity() + " " + set.set(), confirmed ? "ok" : "unknown"));
            if (confirmed) {
                throttled.updateAndGet(Throttled::plusChange);
            }
            return confirmed;
        });
    }

    private double draw(int least) {
        return least + random.nextInt(least / 2);
    }

    private static QuotaChange removal(QuotaEntity entity) {
        return new QuotaChange(entity, Map.of(), Set.of(QuotaKey.PRODUCER_BYTE_RATE, QuotaKey.CONSUMER_BYTE_RATE));
    }

    /** Whether it was confirmed; among faults it often is not. */
    private CompletableFuture<Boolean> alter(QuotaChange... changes) {
        return admin.alterQuotas(List.of(changes), Wire.Effect.APPLIED).handle((before, failure) -> failure == null);
    }

    /** A broker that does not respond adds nothing. */
    private void sample() {
        for (Endpoint broker : brokers) {
            var _ = admin.describeUsage(broker).thenAccept(this::add);
        }
    }

    private void add(BrokerUsage usage) {
        for (ClientUsage client : usage.clients()) {
            throttled.updateAndGet(totals -> totals.plus(client, SAMPLE_PERIOD));
        }
    }
}
