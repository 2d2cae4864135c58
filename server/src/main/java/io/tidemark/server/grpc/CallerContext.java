package io.tidemark.server.grpc;

import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.tidemark.mapping.ClientIdHeader;
import io.tidemark.server.api.Caller;
import java.net.InetSocketAddress;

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

    /** The IP address that the current call comes from; empty if it has none. */
    public static String host() {
        return current().host();
    }

    /** The thread's context with this caller as the {@link #current} one. */
    public static Context with(Caller caller) {
        return Context.current().withValue(KEY, caller);
    }

    /** The same, with the call's address and client id. */
    static Context with(Caller caller, ServerCall<?, ?> call, Metadata headers) {
        String host = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "";
        return with(caller.from(host).withClientId(ClientIdHeader.read(headers)));
    }
}
