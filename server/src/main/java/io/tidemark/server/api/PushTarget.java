package io.tidemark.server.api;

import io.tidemark.coordination.broker.Push;

/** Takes the controller's pushes. Called on one loop, in the order in which they arrive. */
@FunctionalInterface
public interface PushTarget {
    /** Applies the push, or says why not. What it throws ends the controller's stream and goes on to the loop. */
    Push.Answer onPush(Push.Request push);
}
