package io.tidemark.chaos.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A whole request or response of HTTP/1.1. Its lines pass unchanged, so that a signature stays valid. Not thread-safe. */
final class HttpMessage {
    private static final String CONTENT_LENGTH = "Content-Length";

    private final List<String> head;
    private byte[] body = {};

    private HttpMessage(List<String> head) {
        this.head = head;
    }

    static HttpMessage response(int status, String xml) {
        HttpMessage response = new HttpMessage(new ArrayList<>(List.of("HTTP/1.1 " + status + " Refused")));
        response.body = xml.getBytes(StandardCharsets.UTF_8);
        response.set("Content-Type", "application/xml");
        response.set(CONTENT_LENGTH, Integer.toString(response.body.length));
        return response;
    }

    /** A request whose body has a stated length; {@code client} is told to continue if it waits for that. */
    static HttpMessage readRequest(InputStream in, OutputStream client) throws IOException {
        HttpMessage request = readHead(in);
        if (request.remove("Expect")) {
            new HttpMessage(List.of("HTTP/1.1 100 Continue")).writeTo(client);
        }
        int length = request.header(CONTENT_LENGTH).map(Integer::parseInt).orElse(0);
        request.body = in.readNBytes(length);
        if (request.body.length < length) {
            throw new EOFException("the connection ended within a request");
        }
        return request;
    }

    /** The last response of a connection, made fit for one that stays open. */
    static HttpMessage readLastResponse(InputStream in) throws IOException {
        HttpMessage response = readHead(in);
        response.body = in.readAllBytes();
        response.remove("Connection");
        if (response.header(CONTENT_LENGTH).isEmpty()
                && response.header("Transfer-Encoding").isEmpty()) {
            response.set(CONTENT_LENGTH, Integer.toString(response.body.length));
        }
        return response;
    }

    String firstLine() {
        return head.getFirst();
    }

    String method() {
        return firstLine().substring(0, firstLine().indexOf(' '));
    }

    void set(String name, String value) {
        remove(name);
        head.add(name + ": " + value);
    }

    void writeTo(OutputStream out) throws IOException {
        out.write((String.join("\r\n", head) + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
        out.write(body);
    }

    private static HttpMessage readHead(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf("\r\n\r\n", text.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the connection ended");
            }
            text.append((char) next);
        }
        return new HttpMessage(new ArrayList<>(text.toString().strip().lines().toList()));
    }

    private Optional<String> header(String name) {
        return head.stream()
                .filter(line -> isHeader(line, name))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst();
    }

    private boolean remove(String name) {
        return head.removeIf(line -> isHeader(line, name));
    }

    private static boolean isHeader(String line, String name) {
        return line.regionMatches(true, 0, name + ":", 0, name.length() + 1);
    }
}
