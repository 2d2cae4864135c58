package io.tidemark.server.broker;

import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.controller.BrokerCommands;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.replication.ReplicaManager;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metadata.PushApplication;
import io.tidemark.server.metadata.RefusedLeaderships;
import io.tidemark.server.restore.EpochCeiling;
import io.tidemark.server.restore.Inventory;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Carries out what the controller sends to this broker. Confined to its {@link #loop}. */
public final class ControllerCommands {
    /** It is a metric label. */
    public static final String LOOP = "tidemark-commands";

    private final EventLoops.Loop loop;
    private final ReplicaManager replicas;
    private final MetadataCache metadata;
    private final BrokerEpoch epoch;
    private final EpochCeiling ceiling;
    private final PushApplication pushes;

    ControllerCommands(
            BrokerContext context,
            Logs logs,
            Replicas local,
            Groups groups,
            BiConsumer<ClusterView, ClusterUpdate> coordinators,
            Transport.Peers peers,
            BrokerEpoch epoch,
            BrokerReadiness readiness) {
        int brokerId = context.config().brokerId();
        this.metadata = context.metadata();
        this.loop = context.environment().loops().open(LOOP);
        this.replicas = local.replication().replicas();
        this.epoch = epoch;
        this.ceiling = logs.ceiling();
        RefusedLeaderships refusals = new RefusedLeaderships(brokerId, metadata, replicas::find);
        InSyncCensus inSync = new InSyncCensus(brokerId);
        PushApplication.Observer observer = new PushApplication.Observer() {
            private int storedFormat = metadata.view().format();

            @Override
            public void beforeMetadata(ClusterView next, ClusterUpdate update) {
                groups.beforeMetadata(next);
            }

            @Override
            public void onMetadata(ClusterUpdate update) {
                if (update.format() > storedFormat) {
                    logs.storage().raiseFormat(update.format());
                    storedFormat = update.format();
                }
                logs.coverEpochs(update);
                peers.brokersAre(update.brokers().values());
            }

            @Override
            public void onApplied(ClusterView before, ClusterUpdate update) {
                logs.restores().applied(update, metadata.view().controllerEpoch());
                readiness.refusesToLead(refusals.observe(update));
                local.onPolicy(update.policy());
                context.observer().applied(before, update);
                readiness.stateReceived(inSync.observe(update));
                coordinators.accept(before, update);
            }
        };
        this.pushes = new PushApplication(
                brokerId,
                logs.pushes(),
                metadata,
                replicas,
                local.replication().fetchers(),
                context.environment().storageFailures(),
                observer);
    }

    /** Callable from any thread. */
    public EventLoops.Loop loop() {
        return loop;
    }

    /** As {@link PushApplication#onPush}. */
    public Push.Answer onPush(Push.Request push) {
        return pushes.onPush(push);
    }

    /** The ends of these logs, under the current broker epoch. */
    public BrokerCommands.LogEnds logEnds(List<BrokerCommands.LogQuery> queries) {
        return new BrokerCommands.LogEnds(
                epoch.current(), queries.stream().map(this::logEnd).toList(), ceiling.reported());
    }

    private BrokerCommands.LogEndAnswer logEnd(BrokerCommands.LogQuery asked) {
        ReplicaManager.LogEndQuery query = new ReplicaManager.LogEndQuery(asked.topicId(), asked.partition());
        ReplicaManager.LogEndAnswer end = replicas.logEnds(List.of(query)).getFirst();
        return new BrokerCommands.LogEndAnswer(
                end.partition(), end.present(), end.lastEpoch(), end.endOffset(), Optional.of(replicas.history(query)));
    }

    /** Gives {@link Inventory#of} to the callback, on the loop. Callable from any thread. */
    public void takeInventory(Consumer<Optional<Inventory>> callback) {
        loop.execute(
                () -> callback.accept(Inventory.of(replicas, metadata.view().controllerEpoch())));
    }

    /** Pushes for this registration are accepted from now on. */
    void registered(long brokerEpoch) {
        pushes.registered(brokerEpoch);
    }

    void close() {
        loop.close();
    }
}
