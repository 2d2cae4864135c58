package io.tidemark.server.boot;

import io.grpc.BindableService;
import io.tidemark.coordination.broker.PeerProbe;
import io.tidemark.server.api.AdminApi;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.LocalController;
import io.tidemark.server.api.LocalLeader;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.Suspicions;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.ControllerCommands;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.control.BrokerCommandService;
import io.tidemark.server.grpc.control.ControllerService;
import io.tidemark.server.grpc.control.LeaderService;
import io.tidemark.server.grpc.data.ReplicaFetchService;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.share.ShareFeature;
import java.util.List;
import java.util.function.Consumer;

/** The gRPC services that other brokers and the controller call. */
final class PeerServices {
    private final StreamContext context;
    private final BrokerCommandService commands;
    private final List<BindableService> services;

    PeerServices(
            GrpcTransport.Host host,
            BrokerAssembly broker,
            LocalController localController,
            LocalLeader leader,
            LeaderLags lags,
            AdminApi admin) {
        BrokerRuntime runtime = host.runtime();
        context = new StreamContext(
                new OpenStreams(),
                new InFlightBytes(host.config().requests().peerBudgetBytes()),
                new RequestMeters(runtime.registry(), runtime.clock()));
        ControllerCommands target = broker.commands();
        commands = new BrokerCommandService(
                new BrokerCommandService.Targets(
                        target::onPush, target::logEnds, broker.identity(), target.loop(), new PeerSuspicions(broker)),
                runtime.clock().machine(),
                context);
        ControllerService controller = new ControllerService(localController, context);
        services = List.of(
                new ReplicaFetchService(
                        host.telemetry()
                                .topics()
                                .replicaFetches(broker.replication().fetches()::fetchAsReplica),
                        runtime.readBuffers(),
                        context),
                commands,
                controller,
                controller.adminCalls(),
                new LeaderService(
                        leader,
                        lags,
                        new LeaderService.Coordination(
                                broker.transactions(),
                                broker.feature(ShareFeature.class).receiver()),
                        target::takeInventory,
                        admin,
                        context));
    }

    /** Shared by all of them, so that a stop ends every stream. */
    StreamContext context() {
        return context;
    }

    BrokerCommandService commands() {
        return commands;
    }

    List<BindableService> all() {
        return services;
    }

    private record PeerSuspicions(BrokerAssembly broker) implements Suspicions {
        @Override
        public void controllerStreamEnded() {
            broker.controller().controllerStreamEnded();
        }

        @Override
        public void probe(PeerProbe.Suspect suspect, Consumer<PeerProbe.Outcome> opinion) {
            broker.peerFailures().probe(suspect, opinion);
        }
    }
}
