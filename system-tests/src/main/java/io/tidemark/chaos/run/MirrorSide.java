package io.tidemark.chaos.run;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.cluster.Testbed;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.observe.Observer;
import io.tidemark.chaos.schedule.Schedule;
import io.tidemark.chaos.security.Outsiders;
import io.tidemark.chaos.workload.Workload;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.SystemClock;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The second cluster of a run with a mirror. It has a folder, a network, faults and clients of its own. Used by one thread. */
final class MirrorSide implements AutoCloseable {
    private final Schedule schedule;
    private final Recording recording;
    private final Cluster cluster;
    private final LinkOperator link;
    private final Outsiders outsiders;
    private @Nullable Observer observer;
    private @Nullable Workload clients;

    private MirrorSide(Path home, Schedule schedule, Recording recording, Testbed testbed) {
        this.schedule = schedule;
        this.recording = recording;
        this.cluster = new Cluster(home, schedule.cluster(), testbed, recording);
        this.outsiders = new Outsiders(cluster, recording);
        this.link = new LinkOperator(new Tool(home, cluster), recording);
    }

    /** Starts no process. */
    static MirrorSide open(Path home, Schedule schedule, RunFolder folder) {
        Recording recording = Recording.begin(folder, MirrorPlan.mirrorOf(schedule.info()), new SystemClock());
        Testbed testbed = null;
        try {
            testbed = Testbed.open(folder, schedule.cluster(), schedule.seed());
            return new MirrorSide(home, schedule, recording, testbed);
        } catch (RuntimeException e) {
            try (recording) {
                if (testbed != null) {
                    testbed.close();
                }
            }
            throw e;
        }
    }

    /** Starts the cluster, the link to these Kafka listeners, and the reader; throws {@link IllegalStateException} if it cannot. */
    void start(List<Endpoint> source, Login login) {
        String servers = source.stream().map(Endpoint::toString).collect(Collectors.joining(","));
        Path sources = recording.folder().sources();
        try {
            Files.writeString(
                    Files.createDirectories(sources).resolve(MirrorPlan.LINK + ".properties"),
                    login.kafka(Map.of("bootstrap.servers", servers)).entrySet().stream()
                            .map(setting -> setting.getKey() + "=" + setting.getValue() + "\n")
                            .collect(Collectors.joining()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + sources, e);
        }
        cluster.start();
        outsiders.start();
        link.create();
        observer = ChaosRun.observe(cluster, recording);
        clients = Workload.startReading(recording, cluster.bootstrap(ClientKind.NATIVE), new SystemRandomness());
    }

    /** Plays this cluster's rounds while the calling thread plays the source's. Returns with the faults of both healed. */
    void playBeside(Runnable sourceRounds, Workload atSource, Consumer<String> progress) {
        SchedulePlayer player =
                new SchedulePlayer(cluster, atSource, Objects.requireNonNull(observer), recording, progress);
        ExecutorService thread = Executors.newSingleThreadExecutor(task -> new Thread(task, "chaos-mirror"));
        try {
            CompletableFuture<Void> played = CompletableFuture.runAsync(
                    () -> player.play(schedule, Objects.requireNonNull(schedule.mirrorRounds())), thread);
            sourceRounds.run();
            played.join();
        } finally {
            thread.shutdownNow();
        }
        recording.healed();
    }

    /** After the source's final read: promotes, writes, reads everything again, and stops the brokers. */
    void finish(Consumer<String> progress) {
        Observer samples = Objects.requireNonNull(observer);
        Workload workload = Objects.requireNonNull(clients);
        samples.awaitRecovered();
        if (link.cutOver(progress)) {
            workload.startWriting();
        }
        progress.accept("reading every partition from its beginning");
        workload.drain();
        samples.awaitLevel();
        samples.close();
        progress.accept("stopping the brokers");
        cluster.brokers().forEach(broker -> cluster.server(broker).stop());
    }

    @Override
    public void close() {
        Testbed testbed = cluster.testbed();
        Observer samples = observer;
        try (recording;
                testbed;
                cluster;
                outsiders;
                samples) {
            if (clients != null) {
                clients.close();
            }
        }
    }
}
