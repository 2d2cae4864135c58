package io.tidemark.sim;

import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.share.ShareFeature;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The calls between the leaders and the coordinators of queues, as messages. */
record SimSharePeers(SimNetwork network, ProcessThreads threads, IntFunction<SimHost> hosts) implements SharePeers {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Override
    public void save(BrokerRegistration coordinator, List<ShareRequest> requests, Consumer<List<Response>> callback) {
        SimHost broker = hosts.apply(coordinator.id());
        network.<List<Response>>call(
                new SimNetwork.Route(MessageKind.SAVE_QUEUE, threads, broker, TIMEOUT),
                reply -> receiver(broker).save(requests, reply),
                responses -> callback.accept(
                        responses == null ? SharePeers.unavailable(requests, "no response") : responses));
    }

    @Override
    public void attend(BrokerRegistration leader, List<ShareResponse.Unattended> partitions) {
        SimHost broker = hosts.apply(leader.id());
        network.tell(
                MessageKind.ATTEND_QUEUES,
                threads,
                broker,
                () -> receiver(broker).attend(partitions));
    }

    private static SharePeers.Receiver receiver(SimHost broker) {
        return broker.running().broker().feature(ShareFeature.class).receiver();
    }
}
