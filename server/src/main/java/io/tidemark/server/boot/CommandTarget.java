package io.tidemark.server.boot;

import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.broker.PushReceiver;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.replication.ReplicaManager;
import io.tidemark.replication.follower.FetcherPool;
import io.tidemark.server.api.PushTarget;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metadata.PushApplication;
import io.tidemark.server.peer.PeerConnections;

/** Takes the controller's pushes, on the loop of commands; connections learn of brokers before replicas do. */
final class CommandTarget implements PushTarget {
    private final PushReceiver receiver = new PushReceiver();
    private final PushApplication pushes;

    /** Hears of each update, after it was applied to metadata and replicas. */
    @FunctionalInterface
    interface Observer {
        void applied(ClusterView before, ClusterUpdate update);
    }

    /** Has the peers' connections follow the brokers, and hands on what was applied. */
    private record Told(PeerConnections peers, Observer observer) implements PushApplication.Observer {
        @Override
        public void onMetadata(ClusterUpdate update) {
            peers.brokersAre(update.brokers().values());
        }

        @Override
        public void onApplied(ClusterView before, ClusterUpdate update) {
            observer.applied(before, update);
        }
    }

    CommandTarget(
            MetadataCache metadata,
            ReplicaManager replicas,
            FetcherPool fetchers,
            PeerConnections peers,
            StorageLatch storageFailures,
            Observer observer) {
        pushes =
                new PushApplication(receiver, metadata, replicas, fetchers, storageFailures, new Told(peers, observer));
    }

    /** The broker has a registration: pushes for it are taken from now on. */
    void registered(long brokerEpoch) {
        pushes.registered(brokerEpoch);
    }

    /** ZooKeeper was restored: the next registration may have a lower epoch. Callable from any thread. */
    void zooKeeperRestored() {
        receiver.zooKeeperRestored();
    }

    @Override
    public Push.Answer onPush(Push.Request push) {
        return pushes.onPush(push);
    }
}
