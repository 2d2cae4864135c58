package io.tidemark.server.api;

import io.tidemark.coordination.broker.AclStore;
import io.tidemark.model.Access;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists and changes ACLs; each change is logged with its author. */
public final class AclApi {
    private static final Logger LOG = LoggerFactory.getLogger(AclApi.class);

    private final Store store;
    private final Supplier<AclPolicy> policy;

    /** {@link AclStore#alter}, whose contract this is. */
    @FunctionalInterface
    public interface Store {
        void alter(AclChange change, boolean validateOnly, Consumer<AclStore.Outcome> callback);
    }

    /** The result of a change: its effective part, which is empty if there is an error. */
    public record Altered(ErrorCode error, String message, AclChange effect) {}

    /** @param policy as this broker has it now */
    public AclApi(Store store, Supplier<AclPolicy> policy) {
        this.store = store;
        this.policy = policy;
    }

    /** Needs DESCRIBE on the cluster. */
    public AclPolicy describe(Caller caller) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.DESCRIBE)));
        return policy.get();
    }

    /** Needs ALL on the cluster. {@code callback} is called exactly once, on any thread. */
    public void alter(Caller caller, AclChange change, boolean validateOnly, Consumer<Altered> callback)
            throws NotAuthorizedException {
        authorizeAlter(caller);
        store.alter(change, validateOnly, outcome -> {
            if (outcome instanceof AclStore.Outcome.Refused refused) {
                callback.accept(new Altered(refused.error(), refused.message(), new AclChange(List.of(), List.of())));
            } else if (outcome instanceof AclStore.Outcome.Done done) {
                AclChange effect = done.effect();
                if (!validateOnly) {
                    LOG.info(
                            "{} created the ACLs {} and deleted {}",
                            caller.principal(),
                            effect.create(),
                            effect.delete());
                }
                callback.accept(new Altered(ErrorCode.NONE, "", effect));
            }
        });
    }

    /** The check of {@link #alter} alone, so that a transport reports a missing right before a malformed request. */
    public void authorizeAlter(Caller caller) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.ALL)));
    }
}
