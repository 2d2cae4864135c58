package io.tidemark.server.boot;

import io.tidemark.coordination.broker.QuotaStore;
import io.tidemark.core.metrics.UnreadableItems;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaChange;
import io.tidemark.server.api.QuotaApi;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The cluster's quotas, kept current until the ZooKeeper session closes. */
final class ClusterQuotas implements QuotaApi.Store {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final CountDownLatch read = new CountDownLatch(1);
    private final QuotaStore store;
    private volatile List<ClientQuota> quotas = List.of();
    private Consumer<List<ClientQuota>> enforcer = all -> {};

    private ClusterQuotas(BrokerRuntime runtime, BrokerContext.ZooKeeper zooKeeper) {
        store = new QuotaStore(zooKeeper.session(), runtime.loops().open("quota-store"), this::adopt);
    }

    /** Waits until the quotas are read, so that they hold from a broker's first request, and no tool sees an empty list. */
    static ClusterQuotas watch(BrokerRuntime runtime, BrokerContext.ZooKeeper zooKeeper)
            throws StartFailure, InterruptedException {
        ClusterQuotas watched = new ClusterQuotas(runtime, zooKeeper);
        UnreadableItems.register(runtime.registry(), "quota", watched.store::unreadable);
        watched.store.start();
        if (!watched.read.await(READ_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new StartFailure(
                    ExitStatus.FAILED, "cannot read the quotas in ZooKeeper within " + READ_TIMEOUT.toSeconds() + " s");
        }
        return watched;
    }

    /** Gives {@code target} all quotas now, and after each change. */
    synchronized void enforceWith(Consumer<List<ClientQuota>> target) {
        enforcer = target;
        target.accept(quotas);
    }

    private synchronized void adopt(List<ClientQuota> all) {
        enforcer.accept(all);
        quotas = all;
        read.countDown();
    }

    @Override
    public List<ClientQuota> quotas() {
        return quotas;
    }

    @Override
    public void alter(List<QuotaChange> changes, boolean validateOnly, Consumer<QuotaStore.Outcome> callback) {
        store.alter(changes, validateOnly, callback);
    }
}
