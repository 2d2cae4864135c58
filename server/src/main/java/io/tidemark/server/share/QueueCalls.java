package io.tidemark.server.share;

import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends the claims and saves of one queue that are due together in one call. Queues do not share calls, because a call ends with its
 * slowest entry, and another queue's shard may be stuck. Guarded by the queue's lock.
 */
final class QueueCalls {
    /** Bounds a message: a state of 2,000 runs has some tens of KiB. */
    private static final int MAX_ENTRIES = 64;

    private final LedQueue queue;
    private final Set<LedPartition> due = new LinkedHashSet<>();
    private volatile @Nullable Outage outage;

    /** Calls have failed since then, the last one for this reason. */
    record Outage(long sinceMs, String reason) {}

    QueueCalls(LedQueue queue) {
        this.queue = queue;
    }

    /** The state is taken at the end of the network loop's pass, so that the requests of one pass share a save. */
    void add(LedPartition partition) {
        if (due.isEmpty()) {
            queue.lock().afterwards(() -> queue.host().passes().execute(this::send));
        }
        due.add(partition);
    }

    /** Needs no lock. */
    @Nullable
    Outage outage() {
        return outage;
    }

    void forgetOutage() {
        outage = null;
    }

    private void send() {
        queue.lock().run(() -> {
            // Under the lock, so that a later change of the coordinator finds these calls in flight.
            int brokerId = queue.host().coordinators().brokerOf(queue.group());
            List<SavedProgress.Call> calls = new ArrayList<>();
            for (LedPartition partition : due) {
                if (partition.verifyLive()) {
                    calls.add(partition.progress().call(brokerId));
                }
            }
            due.clear();
            for (int from = 0; from < calls.size(); from += MAX_ENTRIES) {
                List<SavedProgress.Call> part = calls.subList(from, Math.min(calls.size(), from + MAX_ENTRIES));
                queue.lock().afterwards(() -> sendTo(brokerId, part));
            }
        });
    }

    private void sendTo(int brokerId, List<SavedProgress.Call> calls) {
        List<ShareRequest> requests =
                calls.stream().map(SavedProgress.Call::request).toList();
        queue.host()
                .coordinators()
                .send(
                        brokerId,
                        requests,
                        responses -> queue.lock().run(() -> {
                            for (int i = 0; i < calls.size(); i++) {
                                calls.get(i).onResponse().accept(responses.get(i));
                            }
                        }));
    }

    /** Counts the response to a call that was not given up. */
    void note(Response response) {
        queue.host().meters().onResponse(response);
        Outage before = outage;
        long sinceMs = before == null ? queue.nowMs() : before.sinceMs();
        outage = response instanceof Response.Failed failed ? new Outage(sinceMs, failed.message()) : null;
    }
}
