package io.tidemark.tiering.store;

import static io.tidemark.tiering.store.Calls.fails;
import static io.tidemark.tiering.store.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsServer;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.core.config.RemoteConfig;
import io.tidemark.core.config.internal.S3Options;
import io.tidemark.core.config.internal.S3Options.Encryption;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The proxy, a private authority, encryption and the storage class. */
final class S3OptionsTest {
    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private final SystemProperties properties = new SystemProperties();
    private final List<StoreThreads> opened = new ArrayList<>();
    private ScriptedServer server;
    private ScriptedServer proxy;

    @BeforeEach
    void start() throws IOException {
        server = new ScriptedServer();
        proxy = new ScriptedServer();
    }

    @AfterEach
    void stop() throws IOException {
        properties.close();
        opened.forEach(StoreThreads::close);
        server.close();
        proxy.close();
    }

    private ObjectStore open(URI endpoint, S3Options options) throws IOException {
        Path keys = Files.writeString(directory.resolve("keys"), "aws_access_key_id=ID\naws_secret_access_key=SECRET");
        StoreThreads threads = S3Store.open(
                new RemoteConfig.S3("bucket", "", Optional.of(endpoint), "us-east-1", true, Optional.of(keys), options),
                new StoreThreads.Counts(1, 1, 1),
                new ManualScheduler(clock),
                clock);
        opened.add(threads);
        return threads.bucket().manifests();
    }

    private static S3Options trusting(Path ca) {
        return new S3Options(
                S3Options.DEFAULTS.role(), Optional.of(ca), Encryption.NONE, Optional.empty(), Optional.empty());
    }

    private void useProxyFor(String scheme) {
        properties.set(scheme + ".proxyHost", "127.0.0.1");
        properties.set(scheme + ".proxyPort", proxy.endpoint().getPort());
        // By default the JVM spares loopback.
        properties.set("http.nonProxyHosts", "");
    }

    @Test
    void shouldTrustOnlyThePrivateAuthorityAndLeaveTheProxyOfHttpAlone() throws IOException, GeneralSecurityException {
        TestAuthority authority = TestAuthority.in(directory.resolve("ours"));
        HttpsServer tls = TlsServers.start(authority.broker(1), exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        URI endpoint = URI.create("https://127.0.0.1:" + tls.getAddress().getPort());
        useProxyFor("http");
        try {
            open(endpoint, trusting(authority.ca())).delete("a").join();

            Path other = TestAuthority.in(directory.resolve("other")).ca();
            for (S3Options options : List.of(S3Options.DEFAULTS, trusting(other))) {
                assertThat(fails(Kind.DOWN, open(endpoint, options).delete("a")))
                        .contains("remote.s3.ca.file");
            }
            assertThat(proxy.requests).isEmpty();
        } finally {
            tls.stop(0);
        }
    }

    /** Over plain HTTP the signature takes a third pass, for its SHA-256. */
    @Test
    void shouldReadAPutOverHttpsOnlyForItsMd5AndToSendIt() throws IOException, GeneralSecurityException {
        TestAuthority authority = TestAuthority.in(directory.resolve("ours"));
        HttpsServer tls = TlsServers.start(authority.broker(1), exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        AtomicInteger passes = new AtomicInteger();
        Content counted = new Content() {
            @Override
            public long sizeBytes() {
                return 1_000;
            }

            @Override
            public Chunks open() {
                passes.incrementAndGet();
                return Content.of(ByteBuffer.allocate(1_000)).open();
            }
        };
        try {
            URI endpoint = URI.create("https://127.0.0.1:" + tls.getAddress().getPort());
            open(endpoint, trusting(authority.ca())).put("a", counted).join();
        } finally {
            tls.stop(0);
        }

        assertThat(passes).hasValue(2);
    }

    @Test
    void shouldTunnelHttpsThroughItsProxyWithTheLoginThatItAsksFor() throws IOException {
        useProxyFor("https");
        properties.set("https.proxyUser", "me");
        properties.set("https.proxyPassword", "sesame");
        proxy.respond(407, "", "Proxy-Authenticate: Basic realm=\"proxy\"");
        proxy.respond(502, "");
        String target = "127.0.0.1:" + server.endpoint().getPort();

        fails(
                Kind.DOWN,
                open(URI.create("https://" + target), S3Options.DEFAULTS).delete("a"));

        assertThat(proxy.requests).allMatch(request -> request.startsWith("CONNECT " + target + " "));
        assertThat(proxy.requests).last().asString().contains("Proxy-Authorization: Basic bWU6c2VzYW1l");
    }

    @Test
    void shouldNameTheLoginThatAProxyRefuses() throws IOException {
        properties.set("http.proxyUser", "me");
        properties.set("http.proxyPassword", "sesame");
        for (String scheme : List.of("http", "https")) {
            useProxyFor(scheme);
            proxy.respond(407, "", "Proxy-Authenticate: Basic realm=\"proxy\"");
            proxy.respond(407, "", "Proxy-Authenticate: Basic realm=\"proxy\"");
            URI endpoint = URI.create(scheme + "://" + server.endpoint().getAuthority());

            assertThat(fails(Kind.DENIED, open(endpoint, S3Options.DEFAULTS).delete("a")))
                    .contains("status 407", "https.proxyUser")
                    .doesNotContain("sesame");
        }
    }

    @Test
    void shouldSendHttpThroughItsProxyUnlessTheHostIsExempt() throws IOException {
        ObjectStore store = open(server.endpoint(), S3Options.DEFAULTS);
        useProxyFor("http");
        proxy.respond(204, "");
        server.respond(204, "");

        store.delete("a").join();
        properties.set("http.nonProxyHosts", "127.*");
        store.delete("b").join();

        assertThat(proxy.requests).singleElement().asString().startsWith("DELETE " + server.endpoint() + "/bucket/a ");
        assertThat(server.requests).singleElement().asString().startsWith("DELETE /bucket/b ");
    }

    @Test
    void shouldAskForEncryptionInEachPutAndForTheClassOnlyInThatOfRecords() throws IOException {
        S3Options.Role role = S3Options.DEFAULTS.role();
        ObjectStore kms = open(
                server.endpoint(),
                new S3Options(role, Optional.empty(), Encryption.KMS, Optional.of("alias/k"), Optional.of("COLD")));
        ObjectStore aes = open(
                server.endpoint(),
                new S3Options(role, Optional.empty(), Encryption.AES256, Optional.empty(), Optional.empty()));
        for (int i = 0; i < 4; i++) {
            server.respond(200, "");
        }

        kms.put("t/0/data/part", text("x")).join();
        kms.put("t/0/meta/manifest", text("x")).join();
        kms.get("t/0/meta/manifest", 1).join();
        aes.put("t/0/data/part", text("x")).join();

        String[] headers = {
            "x-amz-server-side-encryption: aws:kms", "x-amz-server-side-encryption-aws-kms-key-id: alias/k"
        };
        assertThat(server.requests.remove()).contains(headers).contains("x-amz-storage-class: COLD");
        assertThat(server.requests.remove()).contains(headers).doesNotContain("storage-class");
        assertThat(server.requests.remove()).doesNotContain("encryption");
        assertThat(server.requests.remove())
                .contains("x-amz-server-side-encryption: AES256")
                .doesNotContain("kms", "storage-class");
    }
}
