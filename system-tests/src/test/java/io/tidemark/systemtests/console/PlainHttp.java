package io.tidemark.systemtests.console;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Requests to a console without a browser. It writes them itself, because the JDK's clients do not let a caller set Host. */
record PlainHttp(URI console) {
    private static final int TIMEOUT_MS = 60_000;
    private static final Pattern LOCATION = Pattern.compile("(?im)^Location: (?:\\./)?(.*)$");

    record Response(int status, String headers, String body) {
        /** The page that it redirects to. */
        Optional<String> location() {
            return Optional.of(LOCATION.matcher(headers)).filter(Matcher::find).map(found -> found.group(1));
        }
    }

    Response get(String page) {
        return send("GET", console.getPath() + page, ownHeaders());
    }

    /** As a form of the console's own pages, with its fields in the query. */
    Response post(String page) {
        return send("POST", console.getPath() + page, ownHeaders());
    }

    List<String> ownHeaders() {
        return List.of("Host: " + console.getAuthority(), "Origin: http://" + console.getAuthority());
    }

    /** Whatever the headers say, it connects to the console. */
    Response send(String method, String target, List<String> headers) {
        String request = method + " " + target + " HTTP/1.0\r\n" + String.join("\r\n", headers)
                + "\r\nContent-Length: 0\r\n\r\n";
        try (Socket socket = new Socket(console.getHost(), console.getPort())) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String[] parts =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\r\n\r\n", 2);
            return new Response(Integer.parseInt(parts[0].split(" ", 3)[1]), parts[0], parts[1]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
