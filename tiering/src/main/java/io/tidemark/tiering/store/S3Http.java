package io.tidemark.tiering.store;

import io.tidemark.tiering.store.StoreException.Kind;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/** The SDK's connections. A request takes the JVM's proxy, tells its {@link Call} when bytes move, and ends with it. Thread-safe. */
final class S3Http implements SdkHttpClient {
    /** Of a response that is no object, which the SDK parses in memory. A page of a listing has less than 2 MiB. */
    static final int MAX_DOCUMENT_BYTES = 16 << 20;

    /** The SDK hands its HTTP client nothing of ours, but calls it on the caller's thread. */
    private static final ThreadLocal<Call> CURRENT = new ThreadLocal<>();

    private final int connections;
    private final Optional<List<TrustManager>> trust;

    // Guarded by this.
    private final Map<Route, SdkHttpClient> clients = new HashMap<>();
    private boolean isClosed;

    /** @param scheme of the request, not of the proxy */
    private record Route(String scheme, Optional<URI> proxy) {}

    /**
     * @param connections one for each thread, so that none waits for one
     * @param trust empty for the JVM's authorities
     */
    S3Http(int connections, Optional<List<TrustManager>> trust) {
        this.connections = connections;
        this.trust = trust;
    }

    /** Runs requests of the SDK as part of a call. */
    static <T> T within(Call call, Supplier<T> requests) {
        CURRENT.set(call);
        try {
            return requests.get();
        } finally {
            CURRENT.remove();
        }
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        Call call = Objects.requireNonNull(CURRENT.get());
        SdkHttpRequest head = request.httpRequest();
        HttpExecuteRequest.Builder watched = HttpExecuteRequest.builder().request(head);
        request.contentStreamProvider()
                .ifPresent(body -> watched.contentStreamProvider(
                        () -> new CountedStream(body.newStream(), call.progress()::onSending)));
        ExecutableHttpRequest prepared =
                client(new Route(head.protocol(), proxyFor(head.getUri()))).prepareRequest(watched.build());
        call.abortBy(prepared::abort);
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                return watch(head, prepared.call(), call.progress());
            }

            @Override
            public void abort() {
                prepared.abort();
            }
        };
    }

    private static HttpExecuteResponse watch(SdkHttpRequest request, HttpExecuteResponse response, Progress progress) {
        progress.onReceived();
        AbortableInputStream body = response.responseBody().orElse(null);
        if (body == null) {
            return response;
        }
        // Whoever gets an object bounds it.
        boolean isObject = request.method() == SdkHttpMethod.GET
                && !request.rawQueryParameters().containsKey("list-type")
                && response.httpResponse().isSuccessful();
        IntConsumer onBytes = new IntConsumer() {
            private long totalBytes;

            @Override
            public void accept(int count) {
                progress.onReceived();
                totalBytes += count;
                if (!isObject && totalBytes > MAX_DOCUMENT_BYTES) {
                    body.abort();
                    throw new StoreException(
                            Kind.DOWN, request.host() + " sent a document of over " + MAX_DOCUMENT_BYTES + " bytes");
                }
            }
        };
        return HttpExecuteResponse.builder()
                .response(response.httpResponse())
                .responseBody(AbortableInputStream.create(new CountedStream(body, onBytes), body))
                .build();
    }

    /** The SDK's own choice would be {@code http.proxyHost}, also for HTTPS. */
    private static Optional<URI> proxyFor(URI target) {
        ProxySelector selector = ProxySelector.getDefault();
        Proxy proxy =
                selector == null ? Proxy.NO_PROXY : selector.select(target).getFirst();
        if (proxy.type() != Proxy.Type.HTTP || !(proxy.address() instanceof InetSocketAddress address)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new URI("http", null, address.getHostString(), address.getPort(), null, null, null));
        } catch (URISyntaxException e) {
            throw new StoreException(Kind.DOWN, target.getScheme() + ".proxyHost is no host name: " + e.getReason());
        }
    }

    private synchronized SdkHttpClient client(Route route) {
        if (isClosed) {
            throw new StoreException(Kind.DOWN, "the store is closed");
        }
        return clients.computeIfAbsent(route, this::newClient);
    }

    private SdkHttpClient newClient(Route route) {
        ProxyConfiguration.Builder proxy =
                ProxyConfiguration.builder().useEnvironmentVariableValues(false).useSystemPropertyValues(false);
        route.proxy()
                .ifPresent(address -> proxy.endpoint(address)
                        .username(property(route, "proxyUser"))
                        .password(property(route, "proxyPassword")));
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .maxConnections(connections)
                .connectionTimeout(Duration.ofSeconds(5))
                // Longer than any call may stand still.
                .socketTimeout(ThreadedStore.PATIENCE_OF_SLOW_LISTINGS.plus(ThreadedStore.PATIENCE))
                // A store's addresses change.
                .connectionTimeToLive(Duration.ofMinutes(5))
                .connectionMaxIdleTime(Duration.ofSeconds(15))
                .expectContinueEnabled(false)
                .proxyConfiguration(proxy.build());
        trust.ifPresent(managers -> builder.tlsTrustManagersProvider(() -> managers.toArray(TrustManager[]::new)));
        return builder.build();
    }

    private static @Nullable String property(Route route, String name) {
        return System.getProperty(route.scheme() + "." + name, System.getProperty("http." + name));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        clients.values().forEach(SdkHttpClient::close);
    }

    /** Reports the size of each read that gives bytes. */
    private static final class CountedStream extends FilterInputStream {
        private final IntConsumer onBytes;

        CountedStream(InputStream source, IntConsumer onBytes) {
            super(source);
            this.onBytes = onBytes;
        }

        @Override
        public int read() throws IOException {
            int next = in.read();
            if (next >= 0) {
                onBytes.accept(1);
            }
            return next;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = in.read(target, offset, length);
            if (count > 0) {
                onBytes.accept(count);
            }
            return count;
        }
    }
}
