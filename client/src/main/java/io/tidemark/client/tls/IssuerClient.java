package io.tidemark.client.tls;

import io.tidemark.text.internal.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * HTTP requests to an issuer of tokens, bounded in time and size. It follows no redirect, which could take a secret to another host.
 * Thread-safe. Internal: brokers use it too, but it is no part of the client's API.
 */
public final class IssuerClient {
    /** For a whole exchange, however slowly the bytes come. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Of a response's body, unless the caller gives another limit. */
    public static final int MAX_BYTES = 1 << 20;

    private final Optional<SSLContext> tls;
    private @Nullable HttpClient http;

    /** A response. Its body may hold a token, so it is not printed. */
    public record Response(int status, String body) {
        @Override
        public String toString() {
            return "HTTP status " + status;
        }
    }

    /** @param caFile the authorities that are trusted; empty for those of the JVM */
    public IssuerClient(Optional<Path> caFile) throws IOException {
        tls = caFile.isEmpty()
                ? Optional.empty()
                : Optional.of(trusting(Pem.read(caFile.get()).certificates()));
    }

    private static SSLContext trusting(List<X509Certificate> authorities) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot trust the issuer's authorities: " + e.getMessage(), e);
        }
    }

    /** Waits for the response. The message of a failure is a clause that quotes nothing of the request. */
    public Response send(HttpRequest request) throws IOException {
        return send(request, MAX_BYTES);
    }

    /** The same with another limit for the response's body. */
    public Response send(HttpRequest request, int maxBytes) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> exchange = http().sendAsync(
                        request,
                        HttpResponse.BodyHandlers.ofByteArrayConsumer(
                                piece -> piece.ifPresent(bytes -> append(body, bytes, maxBytes))));
        try {
            int status = exchange.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode();
            return new Response(status, body.toString(StandardCharsets.UTF_8));
        } catch (TimeoutException e) {
            throw new IOException("there is no response within " + TIMEOUT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException(describe(e.getCause() == null ? e : e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        } finally {
            // Closes the connection, unless the exchange is complete.
            exchange.cancel(true);
        }
    }

    private static void append(ByteArrayOutputStream body, byte[] bytes, int maxBytes) {
        if (body.size() + bytes.length > maxBytes) {
            String why = "the response is larger than " + maxBytes + " bytes";
            throw new UncheckedIOException(why, new IOException(why));
        }
        body.writeBytes(bytes);
    }

    /** The JDK's client gives a failure to connect no message. */
    private static String describe(Throwable failure) {
        if (!(failure instanceof ConnectException)) {
            return failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root instanceof UnresolvedAddressException ? "the host is unknown" : "the connection failed";
    }

    /** Built at the first request, because that takes a thread and some 100 ms. */
    private synchronized HttpClient http() {
        if (http == null) {
            HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
            tls.ifPresent(builder::sslContext);
            http = builder.build();
        }
        return http;
    }
}
