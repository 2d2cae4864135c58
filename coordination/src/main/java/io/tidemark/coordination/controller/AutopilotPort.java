package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.internal.AutopilotControl;
import io.tidemark.coordination.internal.AutopilotOrder;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Turns the autopilot's calls into requests to the controller of its own broker. */
record AutopilotPort(ControllerLoop controller, ControllerPorts ports) implements AutopilotControl {
    @Override
    public void view(Consumer<Optional<AutopilotView>> result) {
        controller.request(
                ClusterEvent.AutopilotAsked::new,
                answer -> result.accept(
                        answer instanceof Answer.Autopilot told ? Optional.of(told.view()) : Optional.empty()));
    }

    @Override
    public void start(
            int controllerEpoch, Duty duty, String reason, ReassignmentSpec spec, Consumer<Optional<String>> refusal) {
        order(
                controllerEpoch,
                new AutopilotOrder.Start(duty, reason, spec, ports.clock().wallMs()),
                refusal);
    }

    @Override
    public void cancel(
            int controllerEpoch, String id, List<TopicPartition> partitions, Consumer<Optional<String>> refusal) {
        order(controllerEpoch, new AutopilotOrder.Cancel(id, partitions), refusal);
    }

    @Override
    public void throttle(int controllerEpoch, String id, long bytesPerSecond, Consumer<Optional<String>> refusal) {
        order(controllerEpoch, new AutopilotOrder.Throttle(id, bytesPerSecond), refusal);
    }

    private void order(int controllerEpoch, AutopilotOrder order, Consumer<Optional<String>> refusal) {
        controller.request(
                token -> new ClusterEvent.AutopilotOrdered(token, controllerEpoch, order),
                answer -> refusal.accept(
                        answer instanceof Answer.Refused no ? Optional.of(no.message()) : Optional.empty()));
    }
}
