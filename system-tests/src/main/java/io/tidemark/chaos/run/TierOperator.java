package io.tidemark.chaos.run;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.cluster.Server;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.StoredTier;
import io.tidemark.chaos.model.TierEvent;
import io.tidemark.chaos.model.TierEvent.TierType;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.client.net.ClientThread;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs the {@code tidemark tier} commands of a run, and records what the brokers have evicted. */
final class TierOperator implements AutoCloseable {
    private static final Duration LOOK_PERIOD = Duration.ofSeconds(1);

    private final Tool tool;
    private final Cluster cluster;
    private final Recording recording;
    private final List<TopicPartition> partitions;
    private final ClientThread loop = new ClientThread("chaos-tier");

    /** Confined to the loop. */
    private final Map<TopicPartition, Long> evicted = new HashMap<>();

    TierOperator(Path home, Cluster cluster, Recording recording) {
        this.tool = new Tool(home, cluster);
        this.cluster = cluster;
        this.recording = recording;
        this.partitions = TierPlan.partitions(recording.info());
    }

    /** Throws {@link IllegalStateException} if the brokers cannot use the store. */
    void start() {
        if (!within(() ->
                tier("init").filter(done -> done.get("ready").getAsBoolean()).isPresent())) {
            throw new IllegalStateException("tier init failed: see " + tool.output("tier", "init", "err"));
        }
        var _ = loop.scheduleEvery(LOOK_PERIOD, () -> partitions.forEach(this::recordEviction));
    }

    /**
     * After the load: waits for the uploads and sweeps, verifies, and kills the store. The checks read its files, which the changes of
     * leaders during the brokers' stop would otherwise leave half swept.
     */
    void finish() {
        if (!within(() -> tier("status").filter(this::hasCaughtUp).isPresent())) {
            recording.expectationFailed(
                    "uploads did not catch up after the final heal: see " + tool.output("tier", "status", "json"));
        }
        Server store = cluster.server(Host.STORE);
        if (within(this::verifies) && within(() -> pausesTidy(store))) {
            record(TierType.VERIFIED, "");
        }
        store.kill().join();
    }

    @Override
    public void close() {
        loop.close();
    }

    /** By the names of the segments, so without asking a broker. */
    private void recordEviction(TopicPartition partition) {
        OptionalLong lowest = cluster.brokers().stream()
                .map(broker -> cluster.testbed().disks().logDirectory(broker).resolve(partition.toString()))
                .flatMap(directory -> Stream.ofNullable(directory.toFile().list()))
                .flatMap(Stream::of)
                .filter(name -> name.matches("\\d{20}\\.log"))
                .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('.'))))
                .min();
        if (lowest.orElse(0) > evicted.getOrDefault(partition, 0L)) {
            evicted.put(partition, lowest.getAsLong());
            recording.tiered(new TierEvent(
                    recording.nowNanos(), TierType.EVICTED, partition.toString(), lowest.getAsLong(), ""));
        }
    }

    private boolean hasCaughtUp(JsonObject status) {
        List<JsonElement> tiers = status.getAsJsonArray("partitions").asList();
        return tiers.size() == partitions.size()
                && status.getAsJsonArray("purges").isEmpty()
                && tiers.stream()
                        .map(JsonElement::getAsJsonObject)
                        .allMatch(tier -> tier.get("state").getAsString().equals("open")
                                && tier.get("tierEndOffset").equals(tier.get("logEndOffset")));
    }

    /** Orphans may still go. Damage counts even if it is gone at the next look. */
    private boolean verifies() {
        Optional<JsonObject> result = tier("verify");
        result.filter(found -> found.get("damaged").getAsLong() > 0)
                .ifPresent(found -> record(TierType.DAMAGED, found.toString()));
        return result.filter(found ->
                        found.get("ok").getAsBoolean() && found.get("orphans").getAsLong() == 0)
                .isPresent();
    }

    private boolean pausesTidy(Server store) {
        store.pause();
        boolean tidy = StoredTier.allIn(recording.folder().bucket()).stream().allMatch(tier -> tier.isTidy(partitions));
        if (!tidy) {
            store.resume();
        }
        return tidy;
    }

    private boolean within(BooleanSupplier condition) {
        return cluster.await(
                condition, Duration.ofMillis(recording.info().promises().recoveryMs()));
    }

    /** Empty if the command printed no result. */
    private Optional<JsonObject> tier(String command) {
        return tool.run("tier", command).result();
    }

    private void record(TierType type, String detail) {
        recording.tiered(new TierEvent(recording.nowNanos(), type, "", -1, detail));
    }
}
