package io.tidemark.client.net;

import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A request that any broker can serve, and that may be served twice. While there is no response, further brokers are asked, at intervals
 * that double. It ends with any broker's value or the first broker's failure: the others may be unreachable while the first is only slow.
 * Used once, on the client's loop.
 */
final class HedgedCall<T> implements Cancellable {
    private static final int MAX_BROKERS = 4;

    private final ClusterClient cluster;
    private final Responsiveness responsiveness;
    private final List<Endpoint> brokers;
    private final BiConsumer<Endpoint, Consumer<Reply<T>>> call;
    private final Consumer<Reply<T>> callback;
    private final List<BrokerConnection> asked = new ArrayList<>();
    private Cancellable timer = () -> {};
    private boolean isOver;

    HedgedCall(
            ClusterClient cluster,
            Responsiveness responsiveness,
            List<Endpoint> brokers,
            BiConsumer<Endpoint, Consumer<Reply<T>>> call,
            Consumer<Reply<T>> callback) {
        this.cluster = cluster;
        this.responsiveness = responsiveness;
        this.brokers = brokers;
        this.call = call;
        this.callback = callback;
    }

    Cancellable start() {
        askNext(responsiveness.headStart(cluster.at(brokers.getFirst())));
        return this;
    }

    @Override
    public void cancel() {
        isOver = true;
        timer.cancel();
    }

    private void askNext(Duration headStart) {
        boolean isFirst = asked.isEmpty();
        Endpoint address = brokers.get(asked.size());
        BrokerConnection broker = cluster.at(address);
        long sentNs = cluster.clock().monotonicNs();
        asked.add(broker);
        if (asked.size() < Math.min(MAX_BROKERS, brokers.size())) {
            timer = cluster.loop().schedule(headStart, () -> onLate(broker, headStart));
        }
        call.accept(
                address,
                reply -> cluster.loop().execute(() -> {
                    boolean isValue = reply instanceof Reply.Value<?>;
                    if (isValue) {
                        responsiveness.responded(broker, sentNs);
                    }
                    if (!isOver && (isValue || isFirst)) {
                        cancel();
                        callback.accept(reply);
                    }
                }));
    }

    private void onLate(BrokerConnection broker, Duration headStart) {
        if (cluster.isClosed()) {
            return;
        }
        if (asked.stream().anyMatch(Responsiveness::isMoving)) {
            timer = cluster.loop().schedule(headStart, () -> onLate(broker, headStart));
        } else {
            responsiveness.probe(broker);
            askNext(headStart.multipliedBy(2));
        }
    }
}
