package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.TxnEvent.TxnType;
import io.tidemark.chaos.model.TxnPlan;
import io.tidemark.cli.support.Pause;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** The transactional producers of a run and their readers, each on its own thread. */
public final class TxnWorkload implements AutoCloseable {
    /** A producer finishes a transaction, and then has the recovery time for a commit and again for a fetch. */
    private static final int RECOVERY_TIMES_TO_FINISH = 4;

    private final Recording recording;
    private final AtomicBoolean producersStop = new AtomicBoolean();
    private final AtomicBoolean readersStop = new AtomicBoolean();
    private final List<Thread> producers = new ArrayList<>();
    private final List<Thread> readers = new ArrayList<>();
    private List<Endpoint> bootstrap = List.of();

    /** Starts nothing yet. */
    public TxnWorkload(Recording recording) {
        this.recording = recording;
    }

    /** Starts the clients. The topics must exist and be empty. */
    public void start(List<Endpoint> kafkaListeners) {
        bootstrap = kafkaListeners;
        ClassLoader newest = NewestKafkaClient.loader();
        for (TxnPlan.Client client : TxnPlan.PRODUCERS) {
            producers.add(launch(TxnProducer.class, client, newest, producersStop::get));
        }
        for (TxnPlan.Client client : TxnPlan.READERS) {
            readers.add(launch(TxnReader.class, client, newest, readersStop::get));
        }
    }

    /** After the final heal: lets the producers and then the readers finish, and reads everything once more. */
    public void drain() {
        producersStop.set(true);
        await(producers);
        readersStop.set(true);
        readers.add(launch(TxnReader.class, TxnPlan.FINAL_READER, getClass().getClassLoader(), readersStop::get));
        await(readers);
    }

    @Override
    public void close() {
        producersStop.set(true);
        readersStop.set(true);
        producers.forEach(Thread::interrupt);
        readers.forEach(Thread::interrupt);
    }

    private Thread launch(
            Class<? extends Runnable> role, TxnPlan.Client client, ClassLoader newest, BooleanSupplier stop) {
        ClassLoader loader = client.newest() ? newest : role.getClassLoader();
        Thread thread = new Thread(() -> run(role, client, loader, stop), client.name());
        // Kafka's clients load their plugins through it.
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void run(Class<? extends Runnable> role, TxnPlan.Client client, ClassLoader loader, BooleanSupplier stop) {
        try {
            loader.loadClass(role.getName())
                    .asSubclass(Runnable.class)
                    .getConstructor(Recording.class, List.class, TxnPlan.Client.class, BooleanSupplier.class)
                    .newInstance(recording, bootstrap, client, stop)
                    .run();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            if (!Thread.currentThread().isInterrupted()) {
                recording.transactional(client.name(), TxnType.ERROR, describe(e));
            }
        }
    }

    private void await(List<Thread> threads) {
        Duration limit = Duration.ofMillis(
                RECOVERY_TIMES_TO_FINISH * recording.info().promises().recoveryMs());
        if (!Pause.until(() -> threads.stream().noneMatch(Thread::isAlive), limit)) {
            threads.stream()
                    .filter(Thread::isAlive)
                    .forEach(thread -> recording.transactional(thread.getName(), TxnType.STUCK, "did not finish"));
        }
    }

    static String describe(Throwable e) {
        return e + (e.getCause() == null ? "" : ", caused by " + e.getCause());
    }
}
