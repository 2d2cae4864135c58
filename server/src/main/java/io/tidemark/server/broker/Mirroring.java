package io.tidemark.server.broker;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.copy.CopyEnvironment;
import io.tidemark.mirror.copy.MirroredReplicas;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.server.api.SourceCalls;
import java.util.Optional;
import java.util.function.Function;

/** The links of a broker, bound to its replicas, its sources and the controller. */
public final class Mirroring {
    private final MirroredReplicas replicas;
    private final LinkProblems problems = new LinkProblems();
    private final SourceCalls sourceCalls;

    Mirroring(BrokerContext context, ReplicationAssembly replication, Transport.Peers peers) {
        BrokerEnvironment environment = context.environment();
        Function<String, Optional<MirrorLink>> links =
                name -> Optional.ofNullable(context.metadata().view().links().get(name));
        sourceCalls = new SourceCalls(
                peers.sources(),
                links,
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
    }

    public MirroredReplicas replicas() {
        return replicas;
    }

    /** What this broker has found that it cannot copy. */
    public LinkProblems problems() {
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
