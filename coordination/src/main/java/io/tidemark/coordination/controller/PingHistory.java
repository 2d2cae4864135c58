package io.tidemark.coordination.controller;

import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.coordination.zookeeper.HealthReport.Symptom;
import java.util.Optional;

/** What this broker has heard from one process, and the symptom that follows. Pure; time is counted in rounds of pings. */
final class PingHistory {
    /** Rounds without a response after which an address is unreachable: one timeout. */
    static final int SILENT_ROUNDS = StallWatchdog.CHECKS;

    /** The first hold-down. Each relapse doubles it. */
    static final int FIRST_HOLD_DOWN = 5 * SILENT_ROUNDS;

    /** The longest hold-down, and how long a broker has to be well until its relapses are forgotten. */
    static final int LONGEST_HOLD_DOWN = 32 * FIRST_HOLD_DOWN;

    private final long processNonce;
    private int peerSilence;
    private int clientSilence;
    private boolean stalled;
    private int holdDown;
    private int wellRounds = LONGEST_HOLD_DOWN;

    PingHistory(long processNonce) {
        this.processNonce = processNonce;
    }

    long processNonce() {
        return processNonce;
    }

    /** However late it is, a response shows progress. */
    void onPong(Pinger.Port port, Pinger.Pong pong) {
        if (port == Pinger.Port.PEER) {
            peerSilence = 0;
            stalled = pong == Pinger.Pong.STALLED;
        } else {
            clientSilence = 0;
        }
    }

    /**
     * Ends a round.
     *
     * @param clientCounts whether this broker has ever reached that client address; behind NAT it may be for clients only
     */
    Optional<Symptom> endRound(boolean clientCounts) {
        Optional<Symptom> failure = failure();
        peerSilence++;
        clientSilence = clientCounts ? clientSilence + 1 : 0;
        if (failure.isEmpty()) {
            wellRounds = Math.min(wellRounds + 1, LONGEST_HOLD_DOWN);
            return wellRounds < holdDown ? Optional.of(Symptom.RECOVERING) : Optional.empty();
        }
        if (wellRounds > 0) {
            boolean forgotten = wellRounds == LONGEST_HOLD_DOWN;
            holdDown = forgotten ? FIRST_HOLD_DOWN : Math.min(2 * holdDown, LONGEST_HOLD_DOWN);
            wellRounds = 0;
        }
        return failure;
    }

    private Optional<Symptom> failure() {
        if (stalled) {
            return Optional.of(Symptom.STALLED);
        }
        if (peerSilence >= SILENT_ROUNDS) {
            return Optional.of(Symptom.PEER_UNREACHABLE);
        }
        return clientSilence >= SILENT_ROUNDS ? Optional.of(Symptom.CLIENT_UNREACHABLE) : Optional.empty();
    }
}
