package io.tidemark.mapping;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.tidemark.model.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The target of a gRPC channel to an endpoint. gRPC's own resolver takes only what {@link URI} takes for a host, which excludes
 * names such as Docker Compose's {@code app_broker_1}; those go to a resolver here.
 */
public final class GrpcTarget {
    private static final String SCHEME = "tidemark-host";

    private GrpcTarget() {}

    /** For {@code forTarget} of a channel's builder. */
    public static String of(Endpoint endpoint) {
        try {
            return new URI(null, null, endpoint.host(), endpoint.port(), null, null, null).getAuthority();
        } catch (URISyntaxException e) {
            return Provider.REGISTERED.getDefaultScheme() + ":///"
                    + URLEncoder.encode(endpoint.toString(), StandardCharsets.UTF_8);
        }
    }

    /** Registered at its first use, with the lowest priority: it serves no target but those made here. */
    private static final class Provider extends NameResolverProvider {
        private static final Provider REGISTERED = new Provider();

        static {
            NameResolverRegistry.getDefaultRegistry().register(REGISTERED);
        }

        @Override
        public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
            return SCHEME.equals(target.getScheme())
                    ? new Resolver(Endpoint.parse(target.getPath().substring(1)), args)
                    : null;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 0;
        }
    }

    /** Asks the system's resolver, one look-up at a time. Runs in the channel's synchronization context, but for the look-up. */
    private static final class Resolver extends NameResolver {
        private final Endpoint endpoint;
        private final Args args;
        private @Nullable Listener2 listener;
        private boolean resolving;

        Resolver(Endpoint endpoint, Args args) {
            this.endpoint = endpoint;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return endpoint.toString();
        }

        @Override
        public void start(Listener2 results) {
            listener = results;
            refresh();
        }

        @Override
        public void refresh() {
            if (!resolving) {
                resolving = true;
                Objects.requireNonNull(args.getOffloadExecutor()).execute(() -> {
                    StatusOr<List<EquivalentAddressGroup>> found = lookUp();
                    args.getSynchronizationContext().execute(() -> deliver(found));
                });
            }
        }

        private StatusOr<List<EquivalentAddressGroup>> lookUp() {
            try {
                return StatusOr.fromValue(Arrays.stream(InetAddress.getAllByName(endpoint.host()))
                        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, endpoint.port())))
                        .toList());
            } catch (UnknownHostException e) {
                return StatusOr.fromStatus(Status.UNAVAILABLE
                        .withDescription("Unable to resolve host " + endpoint.host())
                        .withCause(e));
            }
        }

        private void deliver(StatusOr<List<EquivalentAddressGroup>> found) {
            resolving = false;
            if (listener != null) {
                var _ = listener.onResult2(
                        ResolutionResult.newBuilder().setAddressesOrError(found).build());
            }
        }

        @Override
        public void shutdown() {
            listener = null;
        }
    }
}
