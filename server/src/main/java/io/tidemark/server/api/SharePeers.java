package io.tidemark.server.api;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.BrokerRegistration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** The calls between the leaders and the coordinators of queues: one attempt each. Thread-safe; never blocks. */
public interface SharePeers {
    /** The side that is called. It authorizes nothing, so only brokers may reach it. */
    interface Receiver {
        /** See {@link SharePeers#save}. */
        void save(List<ShareRequest> requests, Consumer<List<Response>> callback);

        /** See {@link SharePeers#attend}. */
        void attend(List<ShareResponse.Unattended> partitions);
    }

    /**
     * Sends claims and saves.
     *
     * @param requests at least one, all of one queue; the receiver gives them their tokens
     * @param callback gets one response for each request, in order; exactly once, on any thread, within a bounded time
     */
    void save(BrokerRegistration coordinator, List<ShareRequest> requests, Consumer<List<Response>> callback);

    /** Asks a leader to claim these partitions, unless it has. */
    void attend(BrokerRegistration leader, List<ShareResponse.Unattended> partitions);

    /** The responses of a call that has failed. */
    static List<Response> unavailable(List<ShareRequest> requests, String why) {
        return Collections.nCopies(requests.size(), new Response.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, why));
    }
}
