package io.tidemark.server.broker;

import io.tidemark.groups.*;
import io.tidemark.runtime.Cancellable;
import java.util.*;
import java.util.function.Consumer;

/** Refuses every request. */
final class NoCoordinator implements GroupCoordinator {
    private static final Response NONE = new Response.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, "no coordinator");

    @Override
    public long newToken() {
        return 0;
    }

    @Override
    public void find(String group, Consumer<Response> callback) {
        callback.accept(NONE);
    }

    @Override
    public Cancellable submit(GroupEvent.GroupRequest request, Consumer<Response> callback) {
        callback.accept(NONE);
        return () -> {};
    }

    @Override
    public void list(Consumer<Response> callback) {
        callback.accept(NONE);
    }

    @Override
    public void delete(String group, Consumer<Response> callback) {
        callback.accept(NONE);
    }

    @Override
    public void pattern(String group, String memberId, Consumer<GroupRecord.ResolvedPattern> callback) {
        callback.accept(GroupRecord.ResolvedPattern.NONE);
    }

    @Override
    public void survey(Consumer<SortedMap<String, Summary>> callback) {
        callback.accept(new TreeMap<>());
    }
}
