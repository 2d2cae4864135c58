package io.tidemark.server.api;

import io.tidemark.coordination.broker.QuotaStore;
import io.tidemark.model.Access;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaChange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists and changes quotas, and says who uses this broker. Each change is logged with its author. */
public final class QuotaApi {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaApi.class);

    private final Store store;
    private final Supplier<List<ClientUsage>> usage;

    /** The part of {@link QuotaStore} that requests use, with its contract. */
    public interface Store {
        List<ClientQuota> quotas();

        void alter(List<QuotaChange> changes, boolean validateOnly, Consumer<QuotaStore.Outcome> callback);
    }

    public QuotaApi(Store store, Supplier<List<ClientUsage>> usage) {
        this.store = store;
        this.usage = usage;
    }

    /** Needs DESCRIBE_CONFIGS on the cluster. */
    public List<ClientQuota> describe(Caller caller) throws NotAuthorizedException {
        require(caller, Access.Operation.DESCRIBE_CONFIGS);
        return store.quotas();
    }

    /** Needs ALTER_CONFIGS on the cluster. {@code callback} is called exactly once, on any thread. */
    public void alter(
            Caller caller, List<QuotaChange> changes, boolean validateOnly, Consumer<QuotaStore.Outcome> callback)
            throws NotAuthorizedException {
        authorizeAlter(caller);
        store.alter(changes, validateOnly, outcome -> {
            if (!validateOnly && outcome.error() == ErrorCode.NONE) {
                for (int i = 0; i < changes.size(); i++) {
                    ClientQuota before = outcome.before().get(i);
                    ClientQuota after = changes.get(i).applyTo(before);
                    if (!after.equals(before)) {
                        LOG.info(
                                "{} changed the quotas of {} from {} to {}",
                                caller.principal(),
                                after.entity(),
                                before.values(),
                                after.values());
                    }
                }
            }
            callback.accept(outcome);
        });
    }

    /** The check of {@link #alter} alone, so that a transport reports a missing right before a malformed request. */
    public void authorizeAlter(Caller caller) throws NotAuthorizedException {
        require(caller, Access.Operation.ALTER_CONFIGS);
    }

    /** Needs DESCRIBE on the cluster. */
    public BrokerUsage usage(Caller caller) throws NotAuthorizedException {
        require(caller, Access.Operation.DESCRIBE);
        return BrokerUsage.ofHeaviest(usage.get());
    }

    private static void require(Caller caller, Access.Operation operation) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(operation)));
    }
}
