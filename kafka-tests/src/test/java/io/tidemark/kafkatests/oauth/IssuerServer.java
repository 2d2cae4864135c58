package io.tidemark.kafkatests.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tidemark.certificates.TestIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;

/** Serves an issuer's keys and tokens on loopback, with TLS and without. A client's id is its principal. */
final class IssuerServer implements AutoCloseable {
    static final String SECRET = "sesame-of-the-client";

    private final TestIssuer issuer;
    private final HttpServer http;
    private final HttpsServer https;

    /** While it is set, each connection is dropped without a response. */
    volatile boolean away = true;

    volatile long tokenSeconds = 600;

    IssuerServer(TestIssuer issuer, SSLContext tls) throws IOException {
        this.issuer = issuer;
        InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        http = HttpServer.create(loopback, 0);
        https = HttpsServer.create(loopback, 0);
        https.setHttpsConfigurator(new HttpsConfigurator(tls));
        for (HttpServer server : List.of(http, https)) {
            server.createContext("/", this::serve);
            server.start();
        }
    }

    String http(String path) {
        return "http://127.0.0.1:" + http.getAddress().getPort() + path;
    }

    String https(String path) {
        return "https://127.0.0.1:" + https.getAddress().getPort() + path;
    }

    private void serve(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        if (away) {
            throw new IOException("the issuer is away");
        }
        if (exchange.getRequestURI().getPath().equals("/keys")) {
            respond(exchange, 200, issuer.keySet());
            return;
        }
        String basic = exchange.getRequestHeaders().getFirst("Authorization").substring("Basic ".length());
        String[] login = new String(Base64.getDecoder().decode(basic), UTF_8).split(":", 2);
        if (login[1].equals(SECRET)) {
            respond(exchange, 200, "{\"access_token\":\"" + issuer.token(login[0], tokenSeconds) + "\"}");
        } else {
            respond(exchange, 401, "{\"error\":\"invalid_client\"}");
        }
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        byte[] body = json.getBytes(UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Override
    public void close() {
        http.stop(0);
        https.stop(0);
    }
}
