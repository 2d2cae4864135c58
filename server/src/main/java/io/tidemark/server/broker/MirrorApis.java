package io.tidemark.server.broker;

import io.tidemark.server.api.MirrorApi;
import java.util.concurrent.Executor;

/** Builds the part of the request layer that is about links. Served over gRPC only. Accessors are thread-safe. */
public final class MirrorApis {
    private final MirrorApi links;

    MirrorApis(BrokerContext context, BrokerAssembly broker, Executor describer) {
        Mirroring mirroring = broker.mirroring();
        links = new MirrorApi(
                context.config().brokerId(),
                context.metadata()::view,
                mirroring.replicas()::statuses,
                mirroring.problems(),
                mirroring.sourceCalls(),
                describer);
    }

    public MirrorApi links() {
        return links;
    }
}
