package io.tidemark.server.broker;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.copy.CopyEnvironment;
import io.tidemark.mirror.copy.MirroredReplicas;
import io.tidemark.replication.ReplicationAssembly;
import java.util.Optional;

/** The links of a broker, bound to its replicas, its sources and the controller. */
public final class Mirroring {
    private final MirroredReplicas replicas;
    private final LinkProblems problems = new LinkProblems();

    Mirroring(BrokerContext context, ReplicationAssembly replication, Transport.Peers peers) {
        BrokerEnvironment environment = context.environment();
        replicas = new MirroredReplicas(
                new CopyEnvironment(
                        peers.sources(),
                        name -> Optional.ofNullable(
                                context.metadata().view().links().get(name)),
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
    }

    public MirroredReplicas replicas() {
        return replicas;
    }

    /** What this broker has found that it cannot copy. */
    public LinkProblems problems() {
        return problems;
    }

    void close() {
        replicas.close();
    }
}
