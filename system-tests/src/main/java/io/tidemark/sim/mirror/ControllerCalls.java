package io.tidemark.sim.mirror;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.Responder;
import io.tidemark.server.mirror.MirrorFeature;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.NodeReader;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.wire.v1.SyncLinkRequest;
import io.tidemark.wire.v1.SyncLinkResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An operator's requests, one at a time: none arrives after the next one, as none of a command that has ended does. */
final class ControllerCalls {
    private final SimCluster cluster;
    private final NodeReader<MirrorLink> links =
            new NodeReader<>((name, text) -> ZkCodec.decodeLink(name, text).orThrow());
    private final ClusterLevers levers;
    private final SeededRandomness random;
    private @Nullable ProcessThreads asked;

    ControllerCalls(SimCluster cluster) {
        this.cluster = cluster;
        this.levers = new ClusterLevers(cluster);
        this.random = cluster.world().fork("link operator");
    }

    boolean isBusy() {
        return asked != null && asked.isAlive();
    }

    /** Asks once, if there is a controller. The caller sees the result in ZooKeeper. */
    void ask(MirrorChange change) {
        ask(change, answer -> {});
    }

    /** @param onAnswer is not called if the request or its answer is lost */
    void ask(MirrorChange change, Consumer<Answer> onAnswer) {
        TopicId topicId = TopicId.random(random);
        long start = random.nextLong();
        atController(
                change,
                process -> process.ask(
                        token -> new ClusterEvent.MirrorRequested(
                                token, change, topicId, start, ClusterEvent.Effect.APPLIED),
                        answer -> {
                            asked = null;
                            cluster.world().note(() -> "controller answers " + answer);
                            onAnswer.accept(answer);
                        }));
    }

    /** The last copy of the settings before a promotion, by the broker's own handler. */
    void sync(SyncLinkRequest request, Consumer<SyncLinkResponse> onResponse) {
        atController("a copy of the settings", process -> {
            try {
                process.broker()
                        .feature(MirrorFeature.class)
                        .apis()
                        .links()
                        .sync(Caller.ANONYMOUS, request, new SyncCall(onResponse));
            } catch (NotAuthorizedException e) {
                throw new IllegalStateException("the simulator has no ACLs", e);
            }
        });
    }

    private void atController(Object what, Consumer<SimProcess> call) {
        OptionalInt controller = levers.controller();
        SimHost host = cluster.machine(controller.orElse(1));
        ProcessThreads threads = host.threads();
        if (controller.isEmpty() || threads == null || threads.isPaused()) {
            return;
        }
        cluster.world().note(() -> "operator asks for " + what);
        asked = threads;
        threads.enter(() -> call.accept(host.running()));
    }

    /** As ZooKeeper has it. */
    Optional<MirrorLink> link(String name) {
        ZkNode node = cluster.zooKeeper().tree().get(ZkPaths.link(name)).value();
        return Optional.ofNullable(node).map(found -> links.read(name, found.data()));
    }

    private final class SyncCall implements Responder<SyncLinkResponse> {
        private final Consumer<SyncLinkResponse> onResponse;

        SyncCall(Consumer<SyncLinkResponse> onResponse) {
            this.onResponse = onResponse;
        }

        @Override
        public Duration timeLeft(Duration otherwise) {
            return otherwise;
        }

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public boolean isStopping() {
            return false;
        }

        @Override
        public void whenGone(Runnable action) {}

        @Override
        public void respond(SyncLinkResponse response, ErrorCode error) {
            asked = null;
            if (error == ErrorCode.NONE) {
                onResponse.accept(response);
            }
        }

        @Override
        public void fail(Failure failure, String reason) {
            asked = null;
        }

        @Override
        public void fail(Throwable cause) {
            throw new IllegalStateException(cause);
        }
    }
}
