package io.tidemark.server.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.core.runtime.internal.NamedDaemons;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP port, loopback unless configured otherwise: serves pages that are given to it, GET and HEAD only. What pages there
 * are stands in {@link Pages}.
 *
 * <p>It has threads of its own and few of them; a scraper that is slow holds up other scrapers, and nothing else, and only
 * until the {@link ResponseWriter} ends its response.
 */
public final class HttpEndpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);
    private static final String CONTENT_SECURITY =
            "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'";
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 64;
    /** Of a request's arrival: a few lines. */
    private static final String REQUEST_SECONDS = "5";

    /** Each takes a descriptor, which the logs need. Those beyond are closed at once. */
    private static final String MAX_CONNECTIONS = "64";

    /** Connections that are kept alive between requests leave room for new ones. */
    private static final String MAX_IDLE_CONNECTIONS = "16";

    static {
        // The JDK's server reads its limits from the environment alone, when it is first used; it has none by itself,
        // and
        // two requests that are half sent would hold all threads for ever.
        limit("sun.net.httpserver.maxReqTime", REQUEST_SECONDS);
        limit("jdk.httpserver.maxConnections", MAX_CONNECTIONS);
        limit("sun.net.httpserver.maxIdleConnections", MAX_IDLE_CONNECTIONS);
    }

    private final HttpServer server;
    private final ThreadPoolExecutor threads = threads();
    private final ScheduledExecutorService checks =
            Executors.newSingleThreadScheduledExecutor(new NamedDaemons("http-checks"));
    private final ResponseWriter writer = new ResponseWriter(THREADS, new SystemClock());

    private HttpEndpoint(HttpServer server) {
        this.server = server;
    }

    /**
     * Binds and serves; port 0 takes a free one. An address that cannot be bound is named in the exception.
     *
     * @param pages by path
     */
    public static HttpEndpoint start(Endpoint address, SortedMap<String, PageSource> pages) throws IOException {
        HttpServer server;
        try {
            server = HttpServer.create(new InetSocketAddress(address.host(), address.port()), 0);
        } catch (IOException | RuntimeException e) {
            throw new IOException("cannot listen for http on " + address + ": " + e.getMessage(), e);
        }
        HttpEndpoint endpoint = new HttpEndpoint(server);
        endpoint.serve(pages);
        return endpoint;
    }

    private void serve(SortedMap<String, PageSource> pages) {
        var _ = checks.scheduleWithFixedDelay(
                () -> writer.check(!threads.getQueue().isEmpty()), 1, 1, TimeUnit.SECONDS);
        server.setExecutor(threads);
        server.createContext("/", exchange -> answer(exchange, pages));
        server.start();
    }

    /** An operator's own word counts. */
    private static void limit(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** Stops at once. */
    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        checks.shutdownNow();
    }

    private void answer(HttpExchange exchange, SortedMap<String, PageSource> pages) throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            PageSource source = pages.get(exchange.getRequestURI().getPath());
            if (source == null) {
                send(
                        exchange,
                        Page.text(404, "no such page; the pages are " + String.join(" ", pages.keySet()) + "\n"));
            } else if (!method.equals("GET") && !method.equals("HEAD")) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                send(exchange, Page.text(405, "GET and HEAD only\n"));
            } else {
                send(exchange, page(source, exchange.getRequestURI().getRawQuery()));
            }
        }
    }

    private static Page page(PageSource source, @Nullable String rawQuery) {
        Query query;
        try {
            query = Query.of(rawQuery);
        } catch (IllegalArgumentException e) {
            return Page.text(400, "cannot read the query: " + e.getMessage() + "\n");
        }
        try {
            return source.page(query);
        } catch (RuntimeException e) {
            LOG.error("could not render an HTTP page", e);
            return Page.text(500, "internal error; see the broker's log\n");
        }
    }

    private void send(HttpExchange exchange, Page page) throws IOException {
        byte[] body = page.body().getBytes(StandardCharsets.UTF_8);
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", page.contentType());
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Content-Security-Policy", CONTENT_SECURITY);
        byte[] sent = exchange.getRequestMethod().equals("HEAD") ? new byte[0] : body;
        write(
                () -> {
                    // A length of 0 would mean an unknown one.
                    exchange.sendResponseHeaders(page.status(), sent.length == 0 ? -1 : sent.length);
                    return exchange.getResponseBody();
                },
                sent);
    }

    /** An interrupt closes the socket that the thread writes to; the JDK's server has no other way to end a write. */
    private void write(ResponseWriter.Head head, byte[] body) throws IOException {
        Thread thread = Thread.currentThread();
        try {
            writer.write(head, body, thread::interrupt);
        } finally {
            // An interrupt that came too late must not strike this thread's next connection.
            var _ = Thread.interrupted();
        }
    }

    private static ThreadPoolExecutor threads() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                60,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                new NamedDaemons("http"),
                new ThreadPoolExecutor.CallerRunsPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
