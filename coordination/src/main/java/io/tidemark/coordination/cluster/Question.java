package io.tidemark.coordination.cluster;

import io.tidemark.model.BrokerRegistration;

/**
 * A suspect broker: its registration vanished, but it is not yet declared lost. It stays in its ISRs, is
 * listed in pushes and can be pushed to, but it is neither elected nor admitted anywhere.
 *
 * @param registration the one whose node is gone
 */
public record Question(BrokerRegistration registration, Phase phase) {
    /** How far the check has got. */
    public enum Phase {
        /** Its address has been asked who listens there. */
        ASKED,
        /** The same process answered: it has one session timeout to register again. */
        GRACE
    }
}
