package io.tidemark.server.broker;

import io.tidemark.mirror.copy.CopyEnvironment;
import io.tidemark.mirror.copy.MirroredReplicas;
import io.tidemark.replication.ReplicationAssembly;
import java.util.Optional;

/** The links of a broker, bound to its replicas, its sources and the controller. */
public final class Mirroring {
    private final MirroredReplicas replicas;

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

    void close() {
        replicas.close();
    }
}
