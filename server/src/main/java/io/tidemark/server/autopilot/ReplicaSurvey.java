package io.tidemark.server.autopilot;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerReplicas;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Asks each broker once what it holds, a few at a time. Confined to a loop. */
final class ReplicaSurvey {
    /** The responses are large, and arrive on the threads that also carry the controller's pushes. */
    static final int MAX_CALLS = 16;

    private final BiConsumer<BrokerRegistration, Consumer<Optional<BrokerReplicas>>> call;
    private final Executor loop;
    private final Consumer<SortedMap<Integer, BrokerReplicas>> done;
    private final Deque<BrokerRegistration> waiting = new ArrayDeque<>();
    private final SortedMap<Integer, BrokerReplicas> reports = new TreeMap<>();
    private int calls;

    /** @param done receives the reports of the brokers that responded, by id */
    ReplicaSurvey(
            BiConsumer<BrokerRegistration, Consumer<Optional<BrokerReplicas>>> call,
            Executor loop,
            Consumer<SortedMap<Integer, BrokerReplicas>> done) {
        this.call = call;
        this.loop = loop;
        this.done = done;
    }

    void ask(Collection<BrokerRegistration> brokers) {
        waiting.addAll(brokers);
        advance();
    }

    private void advance() {
        while (calls < MAX_CALLS && !waiting.isEmpty()) {
            BrokerRegistration broker = waiting.remove();
            calls++;
            call.accept(
                    broker,
                    response -> loop.execute(() -> {
                        // Another broker may have taken over the address.
                        response.filter(report -> report.brokerId() == broker.id())
                                .ifPresent(report -> reports.put(broker.id(), report));
                        calls--;
                        advance();
                    }));
        }
        if (calls == 0) {
            done.accept(reports);
        }
    }
}
