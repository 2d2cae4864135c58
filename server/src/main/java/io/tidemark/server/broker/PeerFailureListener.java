package io.tidemark.server.broker;

import io.tidemark.coordination.broker.PeerProbe;
import io.tidemark.coordination.broker.PeerProbe.Outcome;
import io.tidemark.coordination.broker.PeerProbe.Suspect;
import io.tidemark.coordination.broker.RefusalCheck;
import io.tidemark.coordination.controller.FailureDetection;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.metadata.MetadataCache;
import java.util.function.Consumer;

/** Checks whether a peer has died, for the local controller and for another broker that asks. Thread-safe. */
public final class PeerFailureListener {
    private final PeerProbe probe;
    private final Clock clock;
    private final RefusalCheck check;
    private final MetadataCache metadata;

    PeerFailureListener(PeerProbe probe, Scheduler scheduler, Clock clock, MetadataCache metadata) {
        this.probe = probe;
        this.clock = clock;
        this.check = new RefusalCheck(probe, scheduler, clock);
        this.metadata = metadata;
    }

    /** What a controller needs to find dead processes. */
    FailureDetection detection() {
        return new FailureDetection(probe, clock, () -> metadata.view().brokers());
    }

    /** Gives a second opinion, once, on any thread. Connects only to registered brokers, whatever address is asked about. */
    public void probe(Suspect suspect, Consumer<Outcome> opinion) {
        BrokerRegistration known = metadata.view().brokers().get(suspect.brokerId());
        if (known != null && known.peer().equals(suspect.peer())) {
            check.run(suspect.peer(), opinion);
        } else {
            opinion.accept(Outcome.UNKNOWN);
        }
    }
}
