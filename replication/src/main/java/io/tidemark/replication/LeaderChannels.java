package io.tidemark.replication;

import io.tidemark.model.Endpoint;
import io.tidemark.runtime.EventLoops;

/** Opens channels to leaders. */
@FunctionalInterface
public interface LeaderChannels {
    /** A channel to the broker's peer listener; connects when it is first used. A fetcher opens, uses and closes it on its loop. */
    LeaderChannel open(int leaderId, Endpoint peer);

    /**
     * The loop of one fetcher. A transport may return one that also serves the fetcher's connection. The batches of a response that it
     * delivers on that loop are valid during the callback only.
     */
    default EventLoops.Loop openLoop(String name, EventLoops ordinary) {
        return ordinary.open(name);
    }
}
