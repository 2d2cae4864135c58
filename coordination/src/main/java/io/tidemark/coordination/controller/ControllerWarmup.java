package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterMachine;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.ClusterUpdates;
import io.tidemark.coordination.cluster.Decision;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.model.BrokerRegistration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the controller code on a broker that is not the controller: reads a part of the state, decides what a death would lead to, encodes
 * what would be written, and drops it all. Decisions have no effects, so nothing comes of it.
 *
 * <p>A process that does this for the first time loads some hundred classes and takes more than half a second; a broker had
 * better spend that while another is the controller than when that one is dead.
 */
final class ControllerWarmup {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerWarmup.class);
    private static final Mandate NONE = new Mandate(0, 0, 0, 0);

    /** Each costs a pass over that part, on the loop of the ZooKeeper session. */
    private static final int MAX_DEATHS = 3;

    /** Enough to have the code compiled. The broker's registration waits on the same loop, so the work must not grow with the cluster. */
    private static final int MAX_PARTITIONS = 300;

    private static final int MAX_TOPICS = 30;

    private ControllerWarmup() {}

    /** Runs on the session's loop; a failed read ends it. */
    static void start(ZkSession session, ClusterMachine machine, int format) {
        new StateLoader(session, NONE, format, loaded -> {
                    if (loaded instanceof StateLoader.Loaded.State found) {
                        play(machine, found.state());
                    } else {
                        LOG.debug("skipping the controller warm-up: {}", loaded);
                    }
                })
                .startSample(MAX_TOPICS, MAX_PARTITIONS);
    }

    private static void play(ClusterMachine machine, ClusterState state) {
        SortedMap<Integer, BrokerRegistration> everybody = new TreeMap<>();
        state.incarnations().forEach((id, incarnation) -> everybody.put(id, incarnation.registration()));
        Decision begun = machine.decide(state, new ClusterEvent.BrokersChanged(everybody));
        encode(begun);
        for (BrokerRegistration each :
                everybody.values().stream().limit(MAX_DEATHS).toList()) {
            encode(machine.decide(begun.next(), new ClusterEvent.BrokerDied(each.id(), each.brokerEpoch())));
        }
    }

    private static void encode(Decision decision) {
        WriteEncoder encoder = new WriteEncoder(path -> ZkCodec.NOTHING_CARRIED);
        decision.writes().forEach(encoder::encode);
        var _ = ClusterUpdates.full(decision.next(), -1);
    }
}
