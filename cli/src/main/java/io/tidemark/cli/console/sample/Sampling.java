package io.tidemark.cli.console.sample;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Explanation;
import io.tidemark.client.TidemarkException;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the samplers of one console, and owns their threads. A read may block, and fails by throwing, as {@code join()} on a future of the
 * admin client does. Thread-safe.
 */
public final class Sampling implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sampling.class);

    private final Clock clock;
    private final String bootstrap;
    private final List<Runnable> refreshes = new CopyOnWriteArrayList<>();

    /** One for each {@link Sampler}, and one for each read of a {@link Lookup} that is under way. */
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "console-sample"));

    /** @param bootstrap the addresses that a failure names */
    public Sampling(Clock clock, String bootstrap) {
        this.clock = clock;
        this.bootstrap = bootstrap;
    }

    public Clock clock() {
        return clock;
    }

    /** Reads from now on, whether or not anybody looks: for what has a history. */
    public <T> Sampler<T> every(Duration period, String what, Supplier<T> read) {
        return start(Pace.adaptive(period), Sample.none(what), read);
    }

    <T> Sampler<T> start(Pace pace, Sample<T> initial, Supplier<T> read) {
        Sampler<T> sampler = new Sampler<>(clock, pace, initial, last -> next(last, read));
        refreshes.add(sampler::refresh);
        threads.execute(sampler::run);
        return sampler;
    }

    /** Reads only while a page asks. */
    public <K, T> Lookup<K, T> onDemand(Duration period, String what, Function<K, T> read) {
        Lookup<K, T> lookup = new Lookup<>(
                clock, threads, period, Sample.none(what), (key, last) -> next(last, () -> read.apply(key)));
        refreshes.add(lookup::refresh);
        return lookup;
    }

    /** Has everything read again without its pause, because the cluster has changed. */
    public void refresh() {
        refreshes.forEach(Runnable::run);
    }

    private <T> Sample<T> next(Sample<T> last, Supplier<T> read) {
        try {
            T value = read.get();
            return Sample.of(last.what(), value, clock.wallMs());
        } catch (RuntimeException e) {
            return failed(last, e instanceof CompletionException && e.getCause() != null ? e.getCause() : e);
        }
    }

    private <T> Sample<T> failed(Sample<T> last, Throwable cause) {
        String what = "cannot read " + last.what();
        if (cause instanceof TidemarkException failure) {
            return last.failed(Explanation.of(what, bootstrap, failure));
        }
        if (cause instanceof CommandFailure failure) {
            return last.failed(failure);
        }
        CommandFailure unexpected = new CommandFailure(ExitCode.FAILED, what + ": " + cause);
        if (last.failure() == null && !threads.isShutdown()) {
            LOG.error(what, cause);
        }
        return last.failed(unexpected);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
