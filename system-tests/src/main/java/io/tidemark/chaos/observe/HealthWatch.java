package io.tidemark.chaos.observe;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.HealthVerdict;
import io.tidemark.chaos.model.Recording;
import io.tidemark.cli.cluster.HealthPoll;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Records the verdict of {@code cluster health} every two seconds, with that command's own code. Thread-safe. */
public final class HealthWatch implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Recording recording;
    private final Admin admin;
    private final CountDownLatch closed = new CountDownLatch(1);

    private HealthWatch(Recording recording, List<Endpoint> bootstrap) {
        this.recording = recording;
        this.admin = Tidemark.admin(
                new Admin.Settings(bootstrap, TIMEOUT),
                recording.login(Account.MONITOR).tls());
    }

    /** Starts to ask, from a thread of its own. */
    public static HealthWatch start(Recording recording, List<Endpoint> bootstrap) {
        HealthWatch watch = new HealthWatch(recording, bootstrap);
        Thread thread = new Thread(watch::run, "chaos-health");
        thread.setDaemon(true);
        thread.start();
        return watch;
    }

    /** Records a verdict now, on the calling thread. */
    public void ask() {
        long beganNanos = recording.nowNanos();
        List<String> problems = problems();
        record(new HealthVerdict(beganNanos, recording.nowNanos(), problems));
    }

    /** No verdict is recorded after this returns. */
    @Override
    public synchronized void close() {
        closed.countDown();
        admin.close();
    }

    private void run() {
        try {
            while (!closed.await(PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
                ask();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The kinds of problem now, which are not recorded. */
    public List<String> problems() {
        try {
            return HealthPoll.ask(admin, admin.describeCluster().join(), TIMEOUT).problems().stream()
                    .map(problem -> problem.kind().name())
                    .distinct()
                    .toList();
        } catch (CompletionException | TidemarkException e) {
            return List.of(HealthVerdict.UNDETERMINED);
        }
    }

    private synchronized void record(HealthVerdict verdict) {
        if (closed.getCount() > 0) {
            recording.judged(verdict);
        }
    }
}
