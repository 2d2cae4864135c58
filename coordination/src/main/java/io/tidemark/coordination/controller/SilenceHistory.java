package io.tidemark.coordination.controller;

import io.tidemark.model.BrokerRegistration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which of the watched processes this broker finds silent. Pure; time is counted in rounds of pings, so its own pause is one round. */
final class SilenceHistory {
    /** Rounds within one {@code broker.silence.timeout.ms}. */
    static final int ROUNDS = 6;

    private static final int OVERDUE_ROUNDS = 2;

    /** Below the limit, since brokers that fall silent together may reach it in different rounds. */
    private static final int MISSED_ROUNDS = ROUNDS - 2;

    private SortedMap<Integer, Peer> peers = new TreeMap<>();

    private static final class Peer {
        private final long processNonce;

        /** Pings since the last response. Starts beyond the limit, so that a process that never responded is not reported. */
        private long pings = ROUNDS + 1;

        private boolean reported;

        Peer(long processNonce) {
            this.processNonce = processNonce;
        }
    }

    /**
     * What a round has changed.
     *
     * @param overdue some broker has begun to look silent
     * @param reported some broker has reached the limit, and is reported from now on
     */
    record Round(boolean overdue, boolean reported) {}

    /** Ends a round; the caller then pings {@code watched}. */
    Round endRound(List<BrokerRegistration> watched) {
        SortedMap<Integer, Peer> next = new TreeMap<>();
        watched.forEach(broker -> next.put(broker.id(), find(broker).orElseGet(() -> new Peer(broker.processNonce()))));
        peers = next;
        // Then the fault is probably here. Those brokers stay excused until they respond: connections recover one by
        // one.
        boolean missesMost = 2
                        * peers.values().stream()
                                .filter(peer -> peer.pings >= MISSED_ROUNDS)
                                .count()
                > peers.size();
        boolean overdue = false;
        boolean reported = false;
        for (Peer peer : peers.values()) {
            overdue |= peer.pings == OVERDUE_ROUNDS;
            if (peer.pings == ROUNDS && !missesMost) {
                peer.reported = true;
                reported = true;
            }
            peer.pings++;
        }
        return new Round(overdue, reported);
    }

    /** Counts a response, however late; returns whether that ends a report. */
    boolean onResponse(BrokerRegistration broker) {
        Peer peer = find(broker).orElse(null);
        if (peer == null) {
            return false;
        }
        boolean wasReported = peer.reported;
        peer.reported = false;
        peer.pings = 0;
        return wasReported;
    }

    /** By broker id, the nonces of the processes to report; a copy. */
    SortedMap<Integer, Long> silent() {
        SortedMap<Integer, Long> silent = new TreeMap<>();
        peers.forEach((id, peer) -> {
            if (peer.reported) {
                silent.put(id, peer.processNonce);
            }
        });
        return silent;
    }

    private Optional<Peer> find(BrokerRegistration broker) {
        return Optional.ofNullable(peers.get(broker.id())).filter(peer -> peer.processNonce == broker.processNonce());
    }
}
