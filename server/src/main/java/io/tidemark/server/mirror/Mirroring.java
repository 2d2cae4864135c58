package io.tidemark.server.mirror;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.copy.CopyEnvironment;
import io.tidemark.mirror.copy.MirroredReplicas;
import io.tidemark.mirror.groups.GroupCopier;
import io.tidemark.mirror.groups.GroupEnvironment;
import io.tidemark.mirror.groups.LocalGroups;
import io.tidemark.mirror.sync.LocalAcls;
import io.tidemark.mirror.sync.MirrorSync;
import io.tidemark.mirror.sync.SyncEnvironment;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerEnvironment;
import io.tidemark.server.broker.Transport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The links of a broker, bound to its replicas, its sources and the controller. */
final class Mirroring {
    private final MirroredReplicas replicas;
    private final LinkProblems problems = new LinkProblems();
    private final SourceCalls sourceCalls;
    private final Function<LocalGroups, GroupCopier> newGroups;
    private volatile @Nullable GroupCopier groups;
    private volatile Optional<MirrorSync> sync = Optional.empty();

    Mirroring(BrokerContext context, ReplicationAssembly replication, Transport.Peers peers) {
        BrokerEnvironment environment = context.environment();
        Function<String, Optional<MirrorLink>> links =
                name -> Optional.ofNullable(context.metadata().view().links().get(name));
        sourceCalls = new SourceCalls(
                peers.sources(),
                links,
                () -> context.metadata().view().controllerEpoch() >= 0,
                environment.loops(),
                environment.mirrorSettings().times().timeout());
        replicas = new MirroredReplicas(
                new CopyEnvironment(
                        peers.sources(),
                        links,
                        peers::reportMirrors,
                        environment.mirrorSettings(),
                        replication.local(),
                        replication.disks(),
                        environment.clock(),
                        environment.loops(),
                        environment.registry(),
                        environment.rules()),
                context.config().brokerId());
        replication.replicas().listenToRoles(replicas::onRole);
        newGroups = local -> new GroupCopier(new GroupEnvironment(
                peers.sources(),
                local,
                problems,
                environment.mirrorSettings(),
                environment.clock(),
                environment.loops(),
                environment.rules()));
    }

    /** Once the ACLs are read, and before the first push. */
    MirrorSync startSync(BrokerContext context, BrokerAssembly broker, Transport.Inbound inbound) {
        BrokerEnvironment environment = context.environment();
        MirrorSync started = new MirrorSync(new SyncEnvironment(
                broker.peers().sources(),
                new LinkedCluster(
                        context,
                        broker.controller(),
                        broker.replication().local(),
                        environment.randomness("mirrors"),
                        inbound.linkAudit()),
                inbound.acls(),
                problems,
                environment.mirrorSettings().times(),
                environment.clock(),
                environment.loops(),
                environment.rules()));
        sync = Optional.of(started);
        return started;
    }

    /** Empty in the simulator. */
    Optional<LocalAcls> acls() {
        return sync.flatMap(MirrorSync::acls);
    }

    /** As {@link MirrorSync#copyNow}, once the sync has started. */
    CompletableFuture<Optional<String>> copyNow(String link, List<String> topics) {
        return sync.orElseThrow().copyNow(link, topics);
    }

    void onPush() {
        groups().onLinks();
        sync.ifPresent(MirrorSync::onPush);
    }

    MirroredReplicas replicas() {
        return replicas;
    }

    /** Called once, before the broker listens. */
    GroupCopier copyGroups(LocalGroups local) {
        GroupCopier copier = newGroups.apply(local);
        groups = copier;
        return copier;
    }

    GroupCopier groups() {
        return Objects.requireNonNull(groups);
    }

    /** What this broker has found that it cannot copy. */
    LinkProblems problems() {
        return problems;
    }

    SourceCalls sourceCalls() {
        return sourceCalls;
    }

    void close() {
        sourceCalls.close();
        replicas.close();
    }
}
