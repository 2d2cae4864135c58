package io.tidemark.server.security;

import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.runtime.Cancellable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The passwords or tokens that wait to be checked. Addresses take turns, and within an address its users, so that neither a large fleet nor a
 * client that guesses delays the others. It refuses nothing, because kafkajs never repeats a login that failed: a Kafka connection
 * has one check at most, and gRPC bounds its own. Thread-safe.
 */
public final class LoginQueue {
    /** Unauthenticated clients can occupy a quarter of the cores at most. */
    private static final int CORES_PER_THREAD = 4;

    private final Executor threads;
    private final int maxWorkers;

    // Guarded by this. The first entry of each map has the next turn.
    private final Map<String, Map<String, Set<Runnable>>> byAddress = new LinkedHashMap<>();
    private int workers;

    /** @param threads runs up to {@code maxWorkers} tasks at a time */
    public LoginQueue(Executor threads, int maxWorkers) {
        this.threads = threads;
        this.maxWorkers = maxWorkers;
    }

    /** With threads of its own. They end when idle, so they need no shutdown. */
    public static LoginQueue start(String threadName, int cores) {
        int threads = Math.max(1, cores / CORES_PER_THREAD);
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new NamedDaemons(threadName));
        pool.allowCoreThreadTimeOut(true);
        return new LoginQueue(pool, threads);
    }

    /** @return removes the check if it has not begun */
    public Cancellable add(String address, String user, Runnable check) {
        boolean needsWorker;
        synchronized (this) {
            byAddress
                    .computeIfAbsent(address, first -> new LinkedHashMap<>())
                    .computeIfAbsent(user, first -> new LinkedHashSet<>())
                    .add(check);
            needsWorker = workers < maxWorkers;
            workers += needsWorker ? 1 : 0;
        }
        if (needsWorker) {
            threads.execute(this::runNext);
        }
        return () -> remove(address, user, check);
    }

    private void runNext() {
        Runnable check = takeOrRetire();
        if (check != null) {
            try {
                check.run();
            } finally {
                threads.execute(this::runNext);
            }
        }
    }

    private synchronized @Nullable Runnable takeOrRetire() {
        if (byAddress.isEmpty()) {
            workers--;
            return null;
        }
        var address = rotate(byAddress);
        var user = rotate(address.getValue());
        Runnable check = user.getValue().iterator().next();
        remove(address.getKey(), user.getKey(), check);
        return check;
    }

    /** Moves the first entry to the end, and returns it. */
    private static <V> Map.Entry<String, V> rotate(Map<String, V> turns) {
        Map.Entry<String, V> first =
                Map.Entry.copyOf(turns.entrySet().iterator().next());
        turns.remove(first.getKey());
        turns.put(first.getKey(), first.getValue());
        return first;
    }

    private synchronized void remove(String address, String user, Runnable check) {
        byAddress.computeIfPresent(address, (sameAddress, byUser) -> {
            byUser.computeIfPresent(user, (sameUser, checks) -> {
                checks.remove(check);
                return checks.isEmpty() ? null : checks;
            });
            return byUser.isEmpty() ? null : byUser;
        });
    }
}
