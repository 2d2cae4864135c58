package io.tidemark.server.api;

import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.Response;
import io.tidemark.model.Access;
import io.tidemark.runtime.Cancellable;
import java.util.Optional;
import java.util.function.Consumer;

/** Consumer groups and their offsets. Each callback runs exactly once, on any thread. */
public final class GroupApi {
    private final GroupCoordinator coordinator;

    public GroupApi(GroupCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    /** The token for a new {@link GroupRequest}. */
    public long newToken() {
        return coordinator.newToken();
    }

    /** Gives {@link Response.Located}. Needs DESCRIBE on the group. */
    public void find(Caller caller, String group, Consumer<Response> callback) {
        if (allows(caller, Access.Operation.DESCRIBE, group, callback)) {
            coordinator.find(group, callback);
        }
    }

    /**
     * Runs a request. A transport gives a pattern without its topics; they are resolved here.
     *
     * @return to cancel when the caller no longer waits
     */
    public Cancellable call(Caller caller, GroupRequest request, Consumer<Response> callback) {
        return allows(caller, Access.Operation.READ, request.group(), callback)
                ? coordinator.submit(request, callback)
                : () -> {};
    }

    /** Gives {@link Response.Listed}, with the groups that the caller may describe. */
    public void list(Caller caller, Consumer<Response> callback) {
        coordinator.list(response -> callback.accept(
                response instanceof Response.Listed listed
                        ? new Response.Listed(listed.groups().stream()
                                .filter(each -> caller.may(Access.toGroup(Access.Operation.DESCRIBE, each.group())))
                                .toList())
                        : response));
    }

    /** Gives {@link Response.Done}. Needs DELETE on the group. */
    public void delete(Caller caller, String group, Consumer<Response> callback) {
        if (allows(caller, Access.Operation.DELETE, group, callback)) {
            coordinator.delete(group, callback);
        }
    }

    private static boolean allows(Caller caller, Access.Operation operation, String group, Consumer<Response> refused) {
        Optional<String> refusal = caller.refusal(Access.toGroup(operation, group));
        refusal.ifPresent(why -> refused.accept(new Response.Failed(GroupError.GROUP_AUTHORIZATION_FAILED, why)));
        return refusal.isEmpty();
    }
}
