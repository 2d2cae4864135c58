package io.tidemark.server.boot;

import io.tidemark.runtime.EventLoops;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.lag.ClusterLags;
import io.tidemark.server.lag.LagSample;
import io.tidemark.server.lag.LagSampler;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.peer.GrpcLagRoute;
import io.tidemark.server.peer.PeerConnections;

/** The parts that measure the lag of consumer groups, and their two threads. */
final class GroupLags implements AutoCloseable {
    private final EventLoops.Loop reads;
    private final EventLoops.Loop loop;
    private final LeaderLags leader;
    private final ClusterLags cluster;
    private final LagSampler sampler;

    GroupLags(GrpcTransport.Host host, BrokerAssembly broker, PeerConnections connections) {
        BrokerRuntime runtime = host.runtime();
        reads = runtime.loops().open("group-lag-reads");
        loop = runtime.loops().open("group-lag");
        leader = new LeaderLags(broker.replication().local(), runtime.clock(), reads);
        cluster = new ClusterLags(
                host.metadata()::view, new GrpcLagRoute(host.config().brokerId(), leader, connections), loop);
        sampler = new LagSampler(broker.groups(), cluster, loop, runtime.clock());
        sampler.start(host.config().groupLagInterval());
        broker.health().add(sampler::findings);
    }

    LeaderLags leader() {
        return leader;
    }

    ClusterLags cluster() {
        return cluster;
    }

    LagSample sample() {
        return sampler.latest();
    }

    @Override
    public void close() {
        loop.close();
        reads.close();
    }
}
