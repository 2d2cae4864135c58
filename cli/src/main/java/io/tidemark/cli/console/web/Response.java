package io.tidemark.cli.console.web;

import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** An HTTP response, without the headers that all have. */
public record Response(int status, Map<String, String> headers, ByteBuffer body) implements Reply {
    private static final String TYPE = "Content-Type";

    static Response of(int status, String type, String text) {
        return new Response(status, Map.of(TYPE, type + "; charset=utf-8"), StandardCharsets.UTF_8.encode(text));
    }

    public static Response html(int status, String html) {
        return of(status, "text/html", html);
    }

    public static Response text(int status, String text) {
        return of(status, "text/plain", text + "\n");
    }

    /** Has the browser GET another page. */
    public static Response redirect(Link to) {
        return new Response(
                HttpURLConnection.HTTP_SEE_OTHER, Map.of("Location", to.toString()), ByteBuffer.allocate(0));
    }

    /** A file that the browser saves and never shows, whatever it contains. */
    public static Response download(String fileName, ByteBuffer content) {
        String disposition = "attachment; filename=\"" + fileName.replaceAll("[^A-Za-z0-9._-]", "_") + "\"";
        return new Response(
                HttpURLConnection.HTTP_OK,
                Map.of(TYPE, "application/octet-stream", "Content-Disposition", disposition),
                content);
    }
}
