package io.tidemark.bench.tiering;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * As much of S3 as a broker uses, on loopback, with a delay before each response. It checks no signature and sends from files without
 * copying, so that the reader and not the store sets the rate against which the delay is measured.
 */
final class SlowBucket implements AutoCloseable {
    static final String NAME = "bucket";

    private static final int BACKLOG = 512;
    private static final int STEP_BYTES = 256 << 10;

    private final Path directory;
    private final ServerSocketChannel server;
    private final NavigableMap<String, Path> objects = new ConcurrentSkipListMap<>();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong putBytes = new AtomicLong();
    private volatile Duration delay = Duration.ZERO;

    private record Request(String method, URI uri, Map<String, String> headers) {
        String key() {
            return uri.getPath().replaceFirst("^/" + NAME + "/?", "");
        }

        String parameter(String name) {
            for (String pair : Objects.requireNonNullElse(uri.getRawQuery(), "").split("&", -1)) {
                if (pair.startsWith(name + "=")) {
                    return URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8);
                }
            }
            return "";
        }
    }

    /** @param emptyObjects the keys that it has from the start */
    SlowBucket(Path directory, List<String> emptyObjects) throws IOException {
        this.directory = Files.createDirectories(directory);
        for (String key : emptyObjects) {
            objects.put(key, Files.createTempFile(directory, "", ""));
        }
        server = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
        start(this::accept);
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.socket().getLocalPort();
    }

    void delayBy(Duration newDelay) {
        delay = newDelay;
    }

    /** All so far, but for those of the cluster's marker, which go by the clock. */
    long requests() {
        return requests.get();
    }

    long putBytes() {
        return putBytes.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "bucket");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                SocketChannel socket = server.accept();
                start(() -> serve(socket));
            }
        } catch (IOException e) {
            if (server.isOpen()) {
                System.err.println("tiering: the bucket accepts no more: " + e);
            }
        }
    }

    private void serve(SocketChannel socket) {
        try (socket) {
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            InputStream in = new BufferedInputStream(Channels.newInputStream(socket));
            for (Request request = read(in); request != null; request = read(in)) {
                requests.addAndGet(request.key().startsWith("clusters/") ? 0 : 1);
                LockSupport.parkNanos(delay.toNanos());
                answer(request, in, socket);
            }
        } catch (IOException e) {
            System.err.println("tiering: a connection to the bucket has ended: " + e);
        }
    }

    /** Null at the end of the connection. */
    private static @Nullable Request read(InputStream in) throws IOException {
        String[] first = line(in).split(" ", -1);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        return first.length < 2 ? null : new Request(first[0], URI.create(first[1]), headers);
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private void answer(Request request, InputStream in, SocketChannel out) throws IOException {
        Path file = objects.get(request.key());
        if (request.method().equals("PUT")) {
            put(request, in, out);
        } else if (request.method().equals("DELETE")) {
            discard(objects.remove(request.key()));
            send(out, "204 No Content", "");
        } else if (request.key().isEmpty()) {
            send(out, "200 OK", listing(request));
        } else if (file == null) {
            send(out, "404 Not Found", "<Error><Code>NoSuchKey</Code></Error>");
        } else {
            get(file, request.headers().get("range"), out);
        }
    }

    private void put(Request request, InputStream in, SocketChannel out) throws IOException {
        if (request.headers().containsKey("expect")) {
            write(out, "HTTP/1.1 100 Continue\r\n\r\n");
        }
        long sizeBytes = Long.parseLong(request.headers().getOrDefault("content-length", "0"));
        Path file = Files.createTempFile(directory, "", "");
        byte[] step = new byte[STEP_BYTES];
        try (OutputStream target = Files.newOutputStream(file)) {
            for (long left = sizeBytes; left > 0; left -= STEP_BYTES) {
                int count = (int) Math.min(left, STEP_BYTES);
                if (in.readNBytes(step, 0, count) < count) {
                    throw new EOFException("the put of " + request.key() + " was cut short");
                }
                target.write(step, 0, count);
            }
        }
        discard(objects.put(request.key(), file));
        putBytes.addAndGet(sizeBytes);
        send(out, "200 OK", "");
    }

    private static void discard(@Nullable Path file) throws IOException {
        if (file != null) {
            Files.delete(file);
        }
    }

    private String listing(Request request) {
        String prefix = request.parameter("prefix");
        String after = request.parameter("start-after");
        int limit = Integer.parseInt(request.parameter("max-keys"));
        List<String> keys = objects.tailMap(prefix).keySet().stream()
                .takeWhile(key -> key.startsWith(prefix))
                .filter(key -> key.compareTo(after) > 0)
                .limit(limit + 1L)
                .toList();
        return keys.stream()
                .limit(limit)
                .map(key -> "<Contents><Key>" + key + "</Key></Contents>")
                .collect(Collectors.joining(
                        "",
                        "<ListBucketResult><IsTruncated>" + (keys.size() > limit) + "</IsTruncated>",
                        "</ListBucketResult>"));
    }

    private static void get(Path file, @Nullable String range, SocketChannel out) throws IOException {
        try (FileChannel source = FileChannel.open(file)) {
            long from = 0;
            long to = source.size();
            String status = "200 OK";
            if (range != null) {
                String[] bounds = range.substring("bytes=".length()).split("-", -1);
                from = Long.parseLong(bounds[0]);
                to = Math.min(to, Long.parseLong(bounds[1]) + 1);
                status = "206 Partial Content\r\nContent-Range: bytes " + from + "-" + (to - 1) + "/" + source.size();
            }
            write(out, head(status, to - from));
            while (from < to) {
                from += source.transferTo(from, to - from, out);
            }
        }
    }

    private static void send(SocketChannel out, String status, String body) throws IOException {
        write(out, head(status, body.length()) + body);
    }

    private static String head(String status, long bodyBytes) {
        return "HTTP/1.1 " + status + "\r\nContent-Length: " + bodyBytes + "\r\n\r\n";
    }

    private static void write(SocketChannel out, String text) throws IOException {
        ByteBuffer bytes = StandardCharsets.US_ASCII.encode(text);
        while (bytes.hasRemaining()) {
            out.write(bytes);
        }
    }
}
