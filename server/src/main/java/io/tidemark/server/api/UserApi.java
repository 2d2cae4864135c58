package io.tidemark.server.api;

import io.tidemark.coordination.broker.UserStore;
import io.tidemark.model.Access;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.server.audit.AuditEvent;
import io.tidemark.server.audit.Auditor;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists and changes SASL users; each change is logged with its author. */
public final class UserApi {
    private static final Logger LOG = LoggerFactory.getLogger(UserApi.class);

    private final Store store;
    private final Supplier<List<User>> users;
    private final Supplier<AclPolicy> policy;

    /** {@link UserStore#alter}, whose contract this is. */
    @FunctionalInterface
    public interface Store {
        void alter(List<UserChange> changes, boolean validateOnly, Consumer<UserStore.Outcome> callback);
    }

    /** The suppliers give what this broker has now. */
    public UserApi(Store store, Supplier<List<User>> users, Supplier<AclPolicy> policy) {
        this.store = store;
        this.users = users;
        this.policy = policy;
    }

    /** Needs DESCRIBE on the cluster. */
    public List<User> describe(Caller caller) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusal(Access.toCluster(Access.Operation.DESCRIBE)));
        return users.get();
    }

    /**
     * Needs the same right as a change of ACLs: whoever sets a password gains that principal's rights. Only a super user
     * may change a super user, whose access no ACL could revoke. {@code callback} is called exactly once, on any thread.
     */
    public void alter(
            Caller caller, List<UserChange> changes, boolean validateOnly, Consumer<UserStore.Outcome> callback)
            throws NotAuthorizedException {
        authorizeAlter(caller);
        AclPolicy now = policy.get();
        for (UserChange change : changes) {
            if (caller.isRestricted()
                    && !now.isExempt(caller.principal())
                    && now.isEnforced()
                    && now.isExempt(change.user())) {
                NotAuthorizedException.throwIfPresent(caller.refuse("principal " + caller.principal()
                        + " is not a super user, so it may not change the super user " + change.user()));
            }
        }
        store.alter(changes, validateOnly, outcome -> {
            for (int i = 0; i < outcome.results().size(); i++) {
                UserChange change = changes.get(i);
                if (!validateOnly && outcome.results().get(i) == UserChange.Result.APPLIED) {
                    LOG.info(
                            "{} changed user {}: {}, set {}, removed {}",
                            caller.principal(),
                            change.user(),
                            change.kind(),
                            change.set(),
                            change.remove());
                }
            }
            if (!validateOnly) {
                audit(caller, changes, outcome);
            }
            callback.accept(outcome);
        });
    }

    private static void audit(Caller caller, List<UserChange> changes, UserStore.Outcome outcome) {
        Auditor auditor = caller.audit();
        for (int i = 0; i < changes.size(); i++) {
            UserChange change = changes.get(i);
            String action = switch (change.kind()) {
                case CREATE -> "CreateUser";
                case DELETE -> "DeleteUser";
                case REPLACE, PATCH -> "AlterUser";
            };
            String user = "user:" + change.user().name();
            if (outcome.error() == ErrorCode.NONE && outcome.results().get(i) != UserChange.Result.APPLIED) {
                auditor.change(
                        action,
                        user,
                        AuditEvent.Outcome.FAILED,
                        outcome.results().get(i).name(),
                        Map.of());
            } else {
                Map<String, ?> mechanisms = Map.of(
                        "set",
                                change.set().stream()
                                        .map(each -> each.mechanism().saslName())
                                        .toList(),
                        "removed",
                                change.remove().stream()
                                        .map(ScramMechanism::saslName)
                                        .toList());
                auditor.change(action, user, outcome.error(), mechanisms);
            }
        }
    }

    /** The first check of {@link #alter} alone, so that a transport reports a missing right before a malformed request. */
    public void authorizeAlter(Caller caller) throws NotAuthorizedException {
        NotAuthorizedException.throwIfPresent(caller.refusalToChangeRights());
    }
}
