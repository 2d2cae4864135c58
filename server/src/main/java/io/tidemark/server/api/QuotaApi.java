package io.tidemark.server.api;

import io.tidemark.coordination.broker.QuotaStore;
import io.tidemark.model.Access;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            for (int i = 0; !validateOnly && i < changes.size(); i++) {
                report(caller, changes.get(i), outcome, i);
            }
            callback.accept(outcome);
        });
    }

    /** Leaves out a change that made no difference: operators such as Strimzi's repeat theirs. */
    private static void report(Caller caller, QuotaChange change, QuotaStore.Outcome outcome, int index) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("set", QuotaKey.byName(change.set()));
        details.put("removed", change.remove().stream().map(QuotaKey::key).toList());
        if (outcome.error() == ErrorCode.NONE) {
            ClientQuota before = outcome.before().get(index);
            ClientQuota after = change.applyTo(before);
            if (after.equals(before)) {
                return;
            }
            details.put("previous", QuotaKey.byName(before.values()));
            LOG.info(
                    "{} changed the quotas of {} to {}",
                    caller.principal(),
                    change.entity(),
                    QuotaKey.byName(after.values()));
        }
        caller.audit().change("AlterQuota", "quota:" + change.entity(), outcome.error(), details);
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
