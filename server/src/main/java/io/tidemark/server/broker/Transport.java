package io.tidemark.server.broker;

import io.tidemark.coordination.broker.ControllerChannel;
import io.tidemark.coordination.broker.PeerProbe;
import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.controller.BrokerCommands;
import io.tidemark.coordination.zookeeper.ZkContent.Controller;
import io.tidemark.mirror.source.Sources;
import io.tidemark.mirror.sync.LocalAcls;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.DamageChannel;
import io.tidemark.replication.IsrChannel;
import io.tidemark.replication.LeaderChannels;
import io.tidemark.server.api.LinkAudit;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.clock.PeerClocks;
import io.tidemark.server.restore.SurveyPeers;
import io.tidemark.server.txn.TxnPeers;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How a broker reaches others and is reached: gRPC in the process, messages in the simulator. Opened and closed on the lifecycle thread. */
@FunctionalInterface
public interface Transport {
    /** Called once, when the logs are loaded. */
    Peers connect(BrokerEpoch epoch, LocalControllerHandle controller);

    /** The outgoing side. */
    interface Peers {
        LeaderChannels leaders();

        IsrChannel isrChanges();

        DamageChannel damageReports();

        ControllerChannel controller();

        BrokerCommands commands();

        PeerProbe probe();

        Pinger pinger();

        PeerClocks clocks();

        TxnPeers transactions();

        SharePeers queues();

        /**
         * Asks the controller once, as this broker. The callback gets the error and its message, once, on any thread.
         */
        void createTopic(TopicSpec topic, BiConsumer<ErrorCode, String> callback);

        /** As {@link #createTopic}, for an adoption from these lists. */
        void adoptTopic(TopicAdoption adoption, List<BrokerStrays> lists, BiConsumer<ErrorCode, String> callback);

        /** As {@link #createTopic}; the callback gets the first error of any partition. */
        void movePartitions(List<PartitionTarget> targets, BiConsumer<ErrorCode, String> callback);

        /** As {@link #createTopic}, for another leader. */
        void transferLeader(TopicPartition partition, int toBroker, BiConsumer<ErrorCode, String> callback);

        SurveyPeers surveys();

        /** Asks a broker once what it holds. The callback runs once, on any thread, within a bounded time; empty on any failure. */
        void describeReplicas(BrokerRegistration broker, Consumer<Optional<BrokerReplicas>> callback);

        /** The sources of links. */
        default Sources sources() {
            return Sources.NONE;
        }

        /** Sends them to the controller once; a leader repeats what has had no effect. */
        void reportMirrors(List<MirrorReport> reports);

        /** As {@link #reportMirrors}. The callback runs, on any thread, only if the controller's version cannot record them. */
        void reportTiers(List<TierReport> reports, Runnable ifUnsupported);

        /** The controller has changed; null while none is known. */
        void controllerIs(@Nullable Controller controller);

        /** Sets the registered brokers, before replicas connect to them. */
        void brokersAre(Collection<BrokerRegistration> brokers);

        /** Prepares the incoming side, once the broker's components have started. */
        Inbound inbound(BrokerAssembly broker) throws StartFailure, InterruptedException;

        void close();
    }

    /** The incoming side, before it listens. */
    interface Inbound {
        RequestPorts ports();

        /** What links change the ACLs with; the simulator has none. */
        default Optional<LocalAcls> acls() {
            return Optional.empty();
        }

        /** Where features record their own changes; the simulator has no audit log. */
        default AuditSink audit() {
            return AuditSink.NONE;
        }

        default LinkAudit linkAudit() {
            return new LinkAudit(audit());
        }

        /** Starts to accept requests. Those of clients go to {@code requests}. */
        Listening listen(RequestLayer requests) throws StartFailure;

        void close();
    }

    /** The open listeners. */
    interface Listening {
        Endpoints advertised();

        /** Queues a notice to the controller that this broker's storage has failed; false if no controller is connected. */
        boolean announceStorageFailure();

        /** Stops serving clients; peers are still served. */
        void closeClients();

        void close();
    }

    /** The addresses in the broker's registration. */
    record Endpoints(
            Endpoint client,
            Endpoint peer,
            Endpoint http,
            Optional<Endpoint> kafka,
            Map<String, Endpoint> kafkaListeners) {
        /** Without named Kafka listeners. */
        public Endpoints(Endpoint client, Endpoint peer, Endpoint http, Optional<Endpoint> kafka) {
            this(client, peer, http, kafka, Map.of());
        }
    }
}
