package io.tidemark.server.grpc;

import io.grpc.Context;
import io.tidemark.server.api.Caller;

/** Carries the {@link Caller} from {@link Authentication} to the services. */
public final class CallerContext {
    private static final Context.Key<Caller> KEY = Context.key("tidemark-caller");

    private CallerContext() {}

    /** To be called on the call's own thread; throws {@link IllegalStateException} elsewhere, so that a mistake allows nothing. */
    public static Caller current() {
        Caller caller = KEY.get();
        if (caller == null) {
            throw new IllegalStateException("no call is in progress on this thread");
        }
        return caller;
    }

    /** The thread's context with this caller as the {@link #current} one. */
    public static Context with(Caller caller) {
        return Context.current().withValue(KEY, caller);
    }
}
