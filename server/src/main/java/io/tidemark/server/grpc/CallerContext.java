package io.tidemark.server.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.tidemark.mapping.ClientIdHeader;
import io.tidemark.server.api.Caller;
import io.tidemark.server.audit.Auditor;
import java.net.InetSocketAddress;
import java.util.Objects;

/** Carries the {@link Caller} from {@link Authentication} to the services. */
public final class CallerContext {
    private static final Context.Key<Caller> KEY = Context.key("tidemark-caller");
    private static final Attributes.Key<Auditor> AUDITOR = Attributes.Key.create("tidemark-auditor");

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

    /** The same, with the call's address, client id and audit log. */
    static Context with(Caller caller, ServerCall<?, ?> call, Metadata headers) {
        Attributes connection = call.getAttributes();
        return with(caller.from(hostOf(connection))
                .withClientId(ClientIdHeader.read(headers))
                .calling(
                        call.getMethodDescriptor().getFullMethodName(),
                        Objects.requireNonNullElse(connection.get(AUDITOR), Auditor.NONE)));
    }

    /** The IP address that a connection comes from; empty if it has none. */
    static String hostOf(Attributes connection) {
        return connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "";
    }

    /** Gives a listener's connections its audit log. */
    static ServerTransportFilter auditedBy(Auditor auditor) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                return connection.toBuilder().set(AUDITOR, auditor).build();
            }
        };
    }
}
