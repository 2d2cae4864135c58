package io.tidemark.cli.console.web;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.cli.support.CommandFailure;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** The listener on loopback. Only requests that pass the {@link Guard} reach the site. */
public final class WebServer implements AutoCloseable {
    static final int MAX_FORM_BYTES = 1 << 20;
    static final int MAX_CONNECTIONS = 256;
    private static final int REQUEST_SECONDS = 10;
    private static final int RESPONSE_SECONDS = 300;

    /** With {@code no-referrer}, a browser would send the Origin {@code null} for the console's own forms. */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self';"
                    + " base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
            "Referrer-Policy",
            "same-origin",
            "X-Content-Type-Options",
            "nosniff",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "Cache-Control",
            "no-store");

    private final HttpServer server;
    private final Guard guard;
    private final Function<Request, Response> site;

    /** A thread for each connection that is in a request, so that a slow one holds up no other. */
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "console-http"));

    private WebServer(HttpServer server, String token, Function<Request, Response> site) {
        this.server = server;
        this.guard = new Guard(server.getAddress().getPort(), token);
        this.site = site;
    }

    /** @param port 0 for any free one */
    public static WebServer start(int port, String token, Function<Request, Response> site) throws IOException {
        // The JDK's server takes these from system properties only.
        System.setProperty("sun.net.httpserver.maxReqTime", Integer.toString(REQUEST_SECONDS));
        System.setProperty("sun.net.httpserver.maxRspTime", Integer.toString(RESPONSE_SECONDS));
        System.setProperty("jdk.httpserver.maxConnections", Integer.toString(MAX_CONNECTIONS));
        System.setProperty("sun.net.httpserver.nodelay", "true");
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
        WebServer web = new WebServer(HttpServer.create(address, 0), token, site);
        web.server.createContext("/", web::serve);
        web.server.setExecutor(web.threads);
        web.server.start();
        return web;
    }

    /** With the token. */
    public String url() {
        return guard.url();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = respond(exchange);
            HEADERS.forEach(exchange.getResponseHeaders()::set);
            response.headers().forEach(exchange.getResponseHeaders()::set);
            ByteBuffer body = response.body().duplicate();
            boolean hasBody =
                    body.hasRemaining() && !exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(response.status(), hasBody ? body.remaining() : -1);
            if (hasBody) {
                Channels.newChannel(exchange.getResponseBody()).write(body);
            }
        }
    }

    private Response respond(HttpExchange exchange) throws IOException {
        String path = Objects.requireNonNullElse(exchange.getRequestURI().getRawPath(), "");
        Headers headers = exchange.getRequestHeaders();
        Optional<String> refusal =
                guard.refusal(path, headers.getOrDefault("Host", List.of()), headers.getOrDefault("Origin", List.of()));
        if (refusal.isPresent()) {
            return Response.text(HttpURLConnection.HTTP_FORBIDDEN, "refused: " + refusal.get());
        }
        if (!List.of("GET", "HEAD", "POST").contains(exchange.getRequestMethod())) {
            exchange.getResponseHeaders().set("Allow", "GET, HEAD, POST");
            return Response.text(HttpURLConnection.HTTP_BAD_METHOD, "the console serves GET, HEAD and POST");
        }
        byte[] form = exchange.getRequestBody().readNBytes(MAX_FORM_BYTES + 1);
        if (form.length > MAX_FORM_BYTES) {
            return Response.text(
                    HttpURLConnection.HTTP_ENTITY_TOO_LARGE, "a form has at most " + MAX_FORM_BYTES + " bytes");
        }
        String query = Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "");
        try {
            return site.apply(Request.of(
                    exchange.getRequestMethod().equals("POST") ? Request.Method.POST : Request.Method.GET,
                    path.substring(guard.prefix().length()),
                    query + "&" + new String(form, StandardCharsets.UTF_8)));
        } catch (CommandFailure e) {
            return Response.text(HttpURLConnection.HTTP_BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
