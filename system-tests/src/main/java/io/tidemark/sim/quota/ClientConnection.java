package io.tidemark.sim.quota;

import io.tidemark.model.Principal;
import io.tidemark.model.QuotaKey;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.Caller;
import io.tidemark.server.quota.LoopLoad;
import io.tidemark.server.quota.Throttle;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection for produces, or one for fetches, as a broker's listener sees it. In a run with quotas it has a {@link Throttle},
 * and its requests start in order, each after its wait. Callbacks get the results and the throttle time in milliseconds.
 */
public final class ClientConnection {
    private static final int USERS = 2;

    private final SimQuotas quotas;
    private final ProcessThreads client;
    private final SimHost broker;
    private @Nullable Session session;

    public ClientConnection(SimQuotas quotas, ProcessThreads client, SimHost broker) {
        this.quotas = quotas;
        this.client = client;
        this.broker = broker;
    }

    /** Called in the broker's process. */
    public void produce(Produce.Request request, ObjIntConsumer<List<Produce.Result>> callback) {
        if (!quotas.isOn()) {
            var _ = broker.running()
                    .api()
                    .produce()
                    .produce(Caller.ANONYMOUS, request, results -> callback.accept(results, 0));
            return;
        }
        enqueue(Throttle.Kind.PRODUCE, QuotaKey.PRODUCER_BYTE_RATE, at -> {
            at.meter.start();
            at.meter.count(request.parts().stream()
                    .mapToLong(part -> part.batches().remaining())
                    .sum());
            var _ = at.process
                    .api()
                    .produce()
                    .produce(at.caller, request, results -> callback.accept(results, at.tellThrottleMs()));
            at.meter.held(at.caller.throttle().waitNs(Throttle.Kind.PRODUCE));
        });
    }

    /** Called in the broker's process. */
    public void fetch(ConsumerFetch.Request request, ObjIntConsumer<List<ConsumerFetch.Result>> callback) {
        if (!quotas.isOn()) {
            var _ = broker.running()
                    .api()
                    .fetch()
                    .fetch(Caller.ANONYMOUS, request, results -> callback.accept(results, 0));
            return;
        }
        enqueue(Throttle.Kind.FETCH, QuotaKey.CONSUMER_BYTE_RATE, at -> {
            double rate = at.meter.start();
            var _ = at.process.api().fetch().fetch(at.caller, request, results -> {
                count(results, at.meter, rate);
                callback.accept(results, at.tellThrottleMs());
            });
        });
    }

    /** The throttle time of the last response. A connection that is silent for so long is not broken. */
    public Duration lastThrottle() {
        return Duration.ofMillis(session == null ? 0 : session.toldMs);
    }

    /** The connection has broken: requests that wait are dropped, and the next one to arrive opens another. */
    public void reset() {
        if (session != null) {
            session.waiting.clear();
            session = null;
        }
    }

    private static void count(List<ConsumerFetch.Result> results, QuotaCheck.Meter meter, double rate) {
        long bytes = 0;
        int batches = 0;
        for (ConsumerFetch.Result result : results) {
            bytes += result.batches().remaining();
            for (var _ : RecordBatches.of(result.batches().duplicate())) {
                batches++;
            }
        }
        meter.fetched(bytes, batches, rate);
    }

    private void enqueue(Throttle.Kind kind, QuotaKey key, Consumer<Session> request) {
        Session open = session;
        if (open == null || !open.process.equals(broker.running())) {
            open = new Session(kind, key);
            session = open;
        }
        open.waiting.add(request);
        open.startNext();
    }

    /** The connection between two breaks, in one broker process. */
    private final class Session {
        private final SimProcess process = broker.running();
        private final ProcessThreads threads =
                Objects.requireNonNull(broker.threads(), "served by a process that runs");
        private final ArrayDeque<Consumer<Session>> waiting = new ArrayDeque<>();
        private final Throttle.Kind kind;
        private final Caller caller;
        private final QuotaCheck.Meter meter;
        private boolean isHeld;
        private int toldMs;

        Session(Throttle.Kind kind, QuotaKey key) {
            this.kind = kind;
            Caller named = Caller.of(new Principal("user-" + client.id() % USERS), null, why -> {})
                    .withClientId("client-" + client.id());
            // Handlers take no simulated time, so no loop is ever saturated.
            caller = named.throttledBy(
                    process.requests().throttling().open(named.clientName(), new LoopLoad(), threads::schedule));
            meter = quotas.checkOf(broker).open(named.clientName(), key);
        }

        void startNext() {
            while (!isHeld && !waiting.isEmpty()) {
                Duration wait = Duration.ofNanos(caller.throttle().waitNs(kind));
                if (wait.isZero()) {
                    waiting.remove().accept(this);
                } else {
                    isHeld = true;
                    quotas.holding(broker, caller.clientId(), kind, wait);
                    var _ = threads.schedule(wait, this::resume);
                }
            }
        }

        private void resume() {
            isHeld = false;
            if (!client.isAlive() || !process.servesClients()) {
                waiting.clear();
            }
            startNext();
        }

        int tellThrottleMs() {
            toldMs = caller.throttle().throttleTimeMs(kind);
            return toldMs;
        }
    }
}
