package io.tidemark.server.broker;

import io.tidemark.server.api.CutoverApi;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.MirrorApi;
import io.tidemark.server.api.MirrorCheckApi;
import io.tidemark.server.api.MirrorGroupApi;
import io.tidemark.server.metrics.MirrorMeters;
import java.util.concurrent.Executor;

/** Builds the part of the request layer that is about links. Served over gRPC only. Accessors are thread-safe. */
public final class MirrorApis {
    private final MirrorApi links;
    private final MirrorGroupApi groups;
    private final CutoverApi cutover;
    private final MirrorMeters meters;
    private final MirrorCheckApi checks;

    MirrorApis(BrokerContext context, BrokerAssembly broker, FetchApi fetches, Executor describer) {
        Mirroring mirroring = broker.mirroring();
        groups = new MirrorGroupApi(
                context.config().brokerId(), broker.groups(), mirroring.groups()::move, broker::forgetOffsets);
        new MirrorHealth(mirroring, context.environment().clock()).addTo(context.health());
        meters = new MirrorMeters(
                context.environment().registry(),
                () -> context.metadata().view().links().keySet(),
                mirroring.replicas()::statuses,
                mirroring.problems());
        checks = new MirrorCheckApi(
                context.metadata()::view,
                new CheckTargets(context, broker.identity().clusterId(), mirroring.acls())::of,
                mirroring.sourceCalls(),
                context.environment().clock());
        links = new MirrorApi(
                context.config().brokerId(),
                context.metadata()::view,
                mirroring.replicas()::statuses,
                mirroring.problems(),
                mirroring.sourceCalls(),
                mirroring::copyNow,
                describer);
        cutover = new CutoverApi(
                mirroring.sourceCalls(),
                context.metadata()::view,
                broker.replication().local(),
                fetches,
                context.environment().clock());
    }

    public MirrorGroupApi groups() {
        return groups;
    }

    public MirrorMeters meters() {
        return meters;
    }

    public MirrorCheckApi checks() {
        return checks;
    }

    public MirrorApi links() {
        return links;
    }

    public CutoverApi cutover() {
        return cutover;
    }
}
