package io.tidemark.cli.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Over a plain socket, because an HTTP client lets no test choose the Host header. */
final class WebServerTest {
    private static final int TIMEOUT_MS = 30_000;

    private final List<Request> served = new CopyOnWriteArrayList<>();
    private WebServer server;
    private int port;
    private String host;

    @BeforeEach
    void start() throws IOException {
        server = WebServer.start(0, "secret", request -> {
            served.add(request);
            return Response.html(200, "a page");
        });
        port = URI.create(server.url()).getPort();
        host = "Host: 127.0.0.1:" + port;
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(TIMEOUT_MS);
        return socket;
    }

    /** The whole response, in lower case. */
    private String send(String methodAndPath, String body, String... headers) throws IOException {
        return sendLine(methodAndPath + " HTTP/1.1", body, headers);
    }

    private String sendLine(String requestLine, String body, String... headers) throws IOException {
        try (Socket socket = connect()) {
            String request = requestLine + "\r\n" + String.join("\r\n", headers)
                    + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
        }
    }

    @Test
    void shouldPassOnThePathTheQueryAndTheForm() throws IOException {
        assertThat(server.url()).isEqualTo("http://127.0.0.1:" + port + "/secret/");
        assertThat(send("POST /secret/topic?name=a%26b&x=1", "x=%C3%A4+2", host, "Origin: http://127.0.0.1:" + port))
                .startsWith("http/1.1 200")
                .endsWith("a page");
        assertThat(served)
                .containsExactly(new Request(Request.Method.POST, "topic", Map.of("name", "a&b", "x", "ä 2")));
    }

    @Test
    void shouldRefuseBeforeTheSiteSeesTheRequest() throws IOException {
        assertThat(List.of(
                        send("GET /", "", host),
                        send("GET /wrong/console.js", "", host),
                        send("GET /secret/", "", "Host: site.test:" + port),
                        // Newer JDKs refuse HTTP/1.1 without a Host themselves, but leave HTTP/1.0 to the guard.
                        sendLine("GET /secret/ HTTP/1.0", "", "Accept: */*"),
                        send("POST /secret/change", "", host, "Origin: http://site.test")))
                .allSatisfy(response ->
                        assertThat(response).startsWith("http/1.1 403").doesNotContain("secret"));
        assertThat(served).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE", "OPTIONS", "TRACE"})
    void shouldRefuseOtherMethods(String method) throws IOException {
        assertThat(send(method + " /secret/", "", host))
                .startsWith("http/1.1 405")
                .contains("allow: get, head, post");
        assertThat(served).isEmpty();
    }

    @Test
    void shouldServeHeadAsGetWithoutABody() throws IOException {
        assertThat(send("HEAD /secret/", "", host)).startsWith("http/1.1 200").endsWith("\r\n\r\n");
        assertThat(served).extracting(Request::method).containsExactly(Request.Method.GET);
    }

    @Test
    void shouldBoundAForm() throws IOException {
        String largest = "x=" + "y".repeat(WebServer.MAX_FORM_BYTES - 2);

        assertThat(send("POST /secret/", largest + "y", host)).startsWith("http/1.1 413");
        assertThat(served).isEmpty();
        assertThat(send("POST /secret/", largest, host)).startsWith("http/1.1 200");
    }

    @Test
    void shouldNameAParameterThatIsNotEncoded() throws IOException {
        assertThat(send("POST /secret/", "x=100%", host))
                .startsWith("http/1.1 400")
                .contains("text/plain", "100%");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/secret/", "/wrong/"})
    void shouldSendItsPolicyWithEveryResponse(String path) throws IOException {
        assertThat(send("GET " + path, "", host))
                .contains(
                        "content-security-policy: default-src 'none'; script-src 'self'; style-src 'self';",
                        "frame-ancestors 'none'",
                        "referrer-policy: same-origin",
                        "x-content-type-options: nosniff",
                        "cache-control: no-store")
                .doesNotContain("unsafe-", "access-control-allow", "set-cookie");
    }

    @Test
    void shouldServeWhileAnotherRequestIsUnfinished() throws IOException {
        try (Socket slow = connect()) {
            slow.getOutputStream().write("GET /secret/slow HTTP/1.1\r\n".getBytes(StandardCharsets.UTF_8));

            assertThat(send("GET /secret/", "", host)).startsWith("http/1.1 200");

            slow.getOutputStream().write((host + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            assertThat(slow.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void shouldFailOnAPortInUse() {
        assertThatThrownBy(() -> WebServer.start(port, "other", request -> Response.html(200, "")))
                .isInstanceOf(BindException.class);
    }
}
