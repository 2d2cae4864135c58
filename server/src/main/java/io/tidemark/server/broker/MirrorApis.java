package io.tidemark.server.broker;

import io.tidemark.server.api.MirrorApi;
import io.tidemark.server.api.MirrorGroupApi;
import java.util.concurrent.Executor;

/** Builds the part of the request layer that is about links. Served over gRPC only. Accessors are thread-safe. */
public final class MirrorApis {
    private final MirrorApi links;
    private final MirrorGroupApi groups;

    MirrorApis(BrokerContext context, BrokerAssembly broker, Executor describer) {
        Mirroring mirroring = broker.mirroring();
        groups = new MirrorGroupApi(
                context.config().brokerId(), broker.groups(), mirroring.groups()::move, broker::forgetOffsets);
        links = new MirrorApi(
                context.config().brokerId(),
                context.metadata()::view,
                mirroring.replicas()::statuses,
                mirroring.problems(),
                mirroring.sourceCalls(),
                describer);
    }

    public MirrorGroupApi groups() {
        return groups;
    }

    public MirrorApi links() {
        return links;
    }
}
