package io.tidemark.coordination.broker;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.StorageFormat;

/** What becomes of a broker's registration. Called on the registrar's loop; must not block it. */
public interface RegistrationListener {
    /** The highest storage format that this broker has seen the cluster have. */
    default int storageFormat() {
        return StorageFormat.FIRST;
    }

    /**
     * The session is connected to the right cluster, and the registrar is about to look at its node. It goes on when {@code done} is
     * called on its loop. The broker checks here whether ZooKeeper was restored, so no controller sees it before that is announced.
     */
    default void beforeRegister(Runnable done) {
        done.run();
    }

    /**
     * The node stands. The broker forces the broker epoch and the boot id into every log directory
     * and calls {@code done}, from any thread; before that it does not count as registered. May be called again for the
     * same registration after a reconnection; a {@code done} that came too late is ignored.
     */
    void beforeAnnounce(BrokerRegistration registration, Runnable done);

    /** The broker is registered under {@link BrokerRegistration#brokerEpoch()}, which differs from all before. */
    void registered(BrokerRegistration registration);

    /** The registration that was told last is gone; the registrar seeks a new one. The broker goes on serving. */
    void lost();

    /** The broker cannot be registered, now or later: it has to end. Nothing is told after this. */
    void failed(RegistrationFailure failure);
}
