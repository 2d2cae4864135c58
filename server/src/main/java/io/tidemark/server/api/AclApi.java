package io.tidemark.server.api;

import io.tidemark.coordination.broker.AclStore;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.audit.Auditor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists and changes ACLs; each change is logged with its author. */
public final class AclApi {
    private static final Logger LOG = LoggerFactory.getLogger(AclApi.class);
    /** The audit log has all entries of a change. */
    private static final int MAX_LOGGED = 20;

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

    /** For a change that selects among the present ACLs: needs only the right of {@link #alter}. */
    public AclPolicy describeToAlter(Caller caller) throws NotAuthorizedException {
        authorizeAlter(caller);
        return policy.get();
    }

    /** Needs the right to {@linkplain AclPolicy#objectionToChangingRights change rights}. {@code callback} is called exactly once, on any thread. */
    public void alter(Caller caller, AclChange change, boolean validateOnly, Consumer<Altered> callback)
            throws NotAuthorizedException {
        authorizeAlter(caller);
        store.alter(change, validateOnly, outcome -> {
            if (outcome instanceof AclStore.Outcome.Refused refused) {
                if (!validateOnly) {
                    audit(caller.audit(), change, refused.error());
                }
                callback.accept(new Altered(refused.error(), refused.message(), new AclChange(List.of(), List.of())));
            } else if (outcome instanceof AclStore.Outcome.Done done) {
                AclChange effect = done.effect();
                if (!validateOnly) {
                    audit(caller.audit(), effect, ErrorCode.NONE);
                    LOG.info(
                            "{} created the ACLs {} and deleted {}",
                            caller.principal(),
                            brief(effect.create()),
                            brief(effect.delete()));
                }
                callback.accept(new Altered(ErrorCode.NONE, "", effect));
            }
        });
    }

    private static String brief(List<Acl> acls) {
        return acls.size() <= MAX_LOGGED
                ? acls.toString()
                : acls.subList(0, MAX_LOGGED) + " and " + (acls.size() - MAX_LOGGED) + " more";
    }

    /** A line for each entry, so that a search for a principal or a resource finds it; one for a change that has failed. */
    static void audit(Auditor auditor, AclChange change, ErrorCode error) {
        if (error != ErrorCode.NONE && error.outcome() != ErrorCode.Outcome.UNKNOWN) {
            auditor.change("AlterAcls", "cluster", error, Map.of());
            return;
        }
        change.create()
                .forEach(acl -> auditor.change("CreateAcl", Auditor.resource(acl.access()), error, details(acl)));
        change.delete()
                .forEach(acl -> auditor.change("DeleteAcl", Auditor.resource(acl.access()), error, details(acl)));
    }

    private static Map<String, Object> details(Acl acl) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("permission", acl.permission());
        details.put("principal", acl.principalInWords());
        details.put("host", acl.host());
        details.put("operation", acl.access().operation());
        details.put("prefix", acl.isPrefix());
        details.put("strict", acl.strict());
        return details;
    }

    /** The check of {@link #alter} alone, so that a transport reports a missing right before a malformed request. */
    public void authorizeAlter(Caller caller) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusalToChangeRights());
    }
}
