package io.tidemark.server.broker;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.controller.ControllerLoop;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** This broker's own controller, for components that start before it. Until it has started, events are dropped. Thread-safe. */
public final class LocalControllerHandle {
    private volatile Optional<ControllerLoop> loop = Optional.empty();

    LocalControllerHandle() {}

    void bind(ControllerLoop started) {
        loop = Optional.of(started);
    }

    /** As {@link ControllerLoop#request}. */
    public void request(LongFunction<ClusterEvent.Request> request, Consumer<Answer> response) {
        loop.ifPresentOrElse(
                started -> started.request(request, response), () -> response.accept(ControllerLoop.NOT_CONTROLLER));
    }

    /** The committed state while this broker is the controller. */
    public Optional<ClusterState> state() {
        return loop.flatMap(ControllerLoop::state);
    }

    /** As {@link ControllerLoop#brokerStorageFailed}. */
    public void brokerStorageFailed(int brokerId, long brokerEpoch) {
        loop.ifPresent(started -> started.brokerStorageFailed(brokerId, brokerEpoch));
    }

    /** As {@link ControllerLoop#brokerStreamBroke}. */
    public void brokerStreamBroke(int brokerId, long brokerEpoch) {
        loop.ifPresent(started -> started.brokerStreamBroke(brokerId, brokerEpoch));
    }

    /** As {@link ControllerLoop#controllerStreamEnded}. */
    public void controllerStreamEnded() {
        loop.ifPresent(ControllerLoop::controllerStreamEnded);
    }

    /** Loads the classes that a failover needs: {@link ControllerLoop#rehearse}. */
    public void warmUp() {
        loop.ifPresent(ControllerLoop::rehearse);
    }
}
