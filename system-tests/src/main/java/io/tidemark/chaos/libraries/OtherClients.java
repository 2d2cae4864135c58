package io.tidemark.chaos.libraries;

import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.ClientEvent.Kind;
import io.tidemark.chaos.model.Library;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.OtherClientsPlan;
import io.tidemark.chaos.model.Progress;
import io.tidemark.chaos.model.Racks;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.Role;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The clients of all {@link Library libraries}, each role on a thread of its own. Used by one thread. */
public final class OtherClients implements AutoCloseable {
    private static final int REPLICAS = 3;
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(300);

    private final Recording recording;
    private final Duration patience;
    private final List<Journal> journals = new ArrayList<>();
    private final List<DriverProcess> drivers = new ArrayList<>();
    private final List<Thread> producers = new ArrayList<>();
    private final List<Thread> consumers = new ArrayList<>();
    private String bootstrap = "";
    private long faultsEndedNanos;
    private volatile Phase phase = Phase.WARM_UP;

    /** Starts nothing yet. */
    public OtherClients(Recording recording) {
        this.recording = recording;
        this.patience = Duration.ofMillis(recording.info().promises().recoveryMs());
    }

    /** Creates the topics. They keep the default retention, so that a clock which deletes records is found. */
    public static void createTopics(Admin admin) {
        for (String topic : OtherClientsPlan.topics()) {
            admin.createTopic(new Wire.TopicCreation(
                            topic, Library.PARTITIONS, REPLICAS, new TreeMap<>(Map.of("min.insync.replicas", "2"))))
                    .join();
        }
    }

    /**
     * Starts all clients, and waits until each has worked on all its partitions.
     *
     * @param undo kills the processes that a broken run leaves behind
     * @throws IllegalStateException if a library's process does not start
     */
    public void start(Installations installed, UndoJournal undo, List<Endpoint> kafkaListeners) {
        bootstrap = kafkaListeners.stream().map(Endpoint::toString).collect(Collectors.joining(","));
        for (Library library : Library.values()) {
            Process process = launch(installed, library);
            drivers.add(DriverProcess.of(process));
            undo.adopt(process);
            journals.add(new Journal(recording, library));
        }
        for (int i = 0; i < drivers.size(); i++) {
            startRoles(drivers.get(i), journals.get(i));
        }
        if (!await(progress -> haveResumed(progress, 0), patience)) {
            recording.expectationFailed(
                    "not within " + patience.toSeconds() + " s without faults: every other client works");
        }
        phase = Phase.FAULTS;
    }

    /** Wakes the quiet producers, and starts the time within which every client must resume. */
    public void faultsEnded() {
        journals.forEach(journal -> journal.add(Role.HARNESS, Kind.FAULTS_ENDED, ""));
        faultsEndedNanos = recording.nowNanos();
        phase = Phase.RESUMING;
    }

    /** Waits for the clients to resume, stops the producers, reads everything, and lets the consumers catch up. Each wait is bounded. */
    public void drain() {
        await(
                progress -> haveResumed(progress, faultsEndedNanos),
                OtherClientsPlan.RESUME_LIMIT.minusNanos(recording.nowNanos() - faultsEndedNanos));
        phase = Phase.DRAINING;
        if (!Pause.until(() -> producers.stream().noneMatch(Thread::isAlive), patience)) {
            producers.stream()
                    .filter(Thread::isAlive)
                    .forEach(thread -> recording.expectationFailed("not within " + patience.toSeconds()
                            + " s after the load: " + thread.getName() + " completes its last call"));
        }
        journals.forEach(journal -> TopicRead.run(journal, bootstrap, patience));
        await(
                progress -> progress.undelivered(Role.MEMBER).isEmpty()
                        && progress.undelivered(Role.ASSIGNED).isEmpty(),
                OtherClientsPlan.RESUME_LIMIT);
        close();
    }

    /** Kills the processes, and waits until the calls under way are recorded as unknown. Idempotent. */
    @Override
    public void close() {
        phase = Phase.ENDED;
        drivers.forEach(DriverProcess::close);
        Pause.until(
                () -> producers.stream().noneMatch(Thread::isAlive)
                        && consumers.stream().noneMatch(Thread::isAlive),
                patience);
    }

    private Process launch(Installations installed, Library library) {
        RunFolder folder = recording.folder();
        try {
            List<String> command =
                    new ArrayList<>(installed.command(library, folder.root().resolve("conf")));
            command.addAll(List.of(bootstrap, library.topic()));
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment()
                    .put(
                            Racks.VARIABLE,
                            Racks.of(recording.info()).of(library.topic().hashCode()));
            if (recording.info().isSecure()) {
                builder.environment().put(Login.VARIABLE, folder.secrets().toString());
            }
            return builder.redirectError(folder.logs().resolve(library + ".out").toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + library, e);
        }
    }

    private void startRoles(DriverProcess driver, Journal journal) {
        CompletableFuture<Reply> version = driver.submit(Role.HARNESS, "version");
        if (!Pause.until(version::isDone, patience) || !version.join().isOk()) {
            throw new IllegalStateException(journal.library() + " did not start: see its output in "
                    + recording.folder().logs());
        }
        journal.add(Role.HARNESS, Kind.LAUNCHED, version.join().text());
        for (Role role : Role.CLIENTS) {
            Client client = new Client(role, driver, journal, () -> phase);
            Thread thread = new Thread(
                    role.isProducer() ? new ProducerRole(client) : new ConsumerRole(client),
                    journal.library() + " " + role);
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((_, e) -> journal.add(role, Kind.FATAL, "the harness: " + e));
            (role.isProducer() ? producers : consumers).add(thread);
            thread.start();
        }
    }

    private static boolean haveResumed(Progress progress, long sinceNanos) {
        return Role.CLIENTS.stream()
                .allMatch(role -> progress.resumedNanos(role, sinceNanos).isPresent());
    }

    private boolean await(Predicate<Progress> condition, Duration limit) {
        return Pause.until(
                () -> {
                    Pause.rest(LOOK_INTERVAL);
                    return journals.stream().map(Journal::progress).allMatch(condition);
                },
                limit);
    }
}
