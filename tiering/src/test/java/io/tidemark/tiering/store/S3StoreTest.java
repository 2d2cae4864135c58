package io.tidemark.tiering.store;

import static io.tidemark.tiering.store.Calls.fails;
import static io.tidemark.tiering.store.Calls.text;
import static io.tidemark.tiering.store.ScriptedServer.head;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.RemoteConfig;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a server that fails and misbehaves. {@code S3StoreIT} has a real one. */
final class S3StoreTest {
    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler deadlines = new ManualScheduler(clock);
    private ScriptedServer server;
    private Path credentials;
    private StoreThreads threads;
    private ObjectStore store;

    @BeforeEach
    void open() throws IOException {
        server = new ScriptedServer();
        credentials = Files.writeString(
                directory.resolve("credentials"),
                "aws_access_key_id=FIRSTID\naws_secret_access_key=firstsecret\naws_session_token=firsttoken");
        RemoteConfig.S3 config = new RemoteConfig.S3(
                "bucket", "p/", Optional.of(server.endpoint()), "eu-west-1", true, Optional.of(credentials));
        threads = S3Store.open(config, new StoreThreads.Counts(1, 1, 1), deadlines, clock);
        store = threads.bucket().manifests();
    }

    @AfterEach
    void close() throws IOException {
        threads.close();
        server.close();
    }

    @Test
    void shouldPutPlainBytesWithTheirMd5() {
        server.respond(200, "");

        store.put("a/b", text("hello")).join();

        assertThat(server.requests.remove())
                .startsWith("PUT /bucket/p/a/b ")
                .contains("Content-MD5: XUFAKrxLKna5cZ2REBfFkg==", "/eu-west-1/s3/aws4_request")
                .doesNotContain(
                        "chunked", "x-amz-checksum", "x-amz-trailer", "encryption", "storage-class", "100-continue")
                .endsWith("\r\n\r\nhello");
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchKey, NOT_FOUND, NoSuchKey",
        "404, NoSuchBucket, WRONG_BUCKET, s3://bucket/p/a",
        "301, PermanentRedirect, WRONG_BUCKET, remote.s3.region",
        "403, AllAccessDisabled, DENIED, AllAccessDisabled",
        "400, KMS.DisabledException, DENIED, KMS",
        "400, KMS.ThrottlingException, SLOW, KMS",
        "403, SignatureDoesNotMatch, DENIED, remote.s3.credentials",
        "400, ExpiredToken, DENIED, renew",
        "403, RequestTimeTooSkewed, DENIED, clock",
        "503, SlowDown, SLOW, SlowDown",
        "400, RequestTimeout, SLOW, RequestTimeout",
        "429, TooManyRequests, SLOW, 429",
        "507, XMinioStorageFull, FULL, XMinioStorageFull",
        "400, XMinioAdminBucketQuotaExceeded, FULL, Quota",
        "403, QuotaExceeded, FULL, Quota",
        "500, InternalError, DOWN, InternalError",
        "503, ServiceUnavailable, DOWN, 503"
    })
    void shouldNameTheCauseOfARefusalAndNotRetry(int status, String code, Kind kind, String named) {
        server.refuse(status, code, "because");
        server.refuse(status, code, "because");

        assertThat(fails(kind, store.get("a", 10))).contains(named, "because");
        fails(kind, store.put("a", Content.of(ByteBuffer.allocate(8 << 20))));

        assertThat(server.requests).hasSize(2);
    }

    @Test
    void shouldTakeADeniedGetForAMissingKeyOnlyIfAListingLacksIt() {
        server.refuse(403, "AccessDenied", "");
        page(false, "", "a.page");
        fails(Kind.NOT_FOUND, store.get("m/a", 10));
        assertThat(server.requests).last().asString().contains("prefix=p%2Fm%2Fa");
        server.refuse(403, "AccessDenied", "");
        page(false, "");
        fails(Kind.NOT_FOUND, store.get("m/a", 0, ByteBuffer.allocate(1)));

        server.refuse(403, "AccessDenied", "");
        page(false, "", "a");
        fails(Kind.DENIED, store.get("m/a", 10));
        server.refuse(403, "AccessDenied", "");
        server.refuse(403, "AccessDenied", "");
        assertThat(fails(Kind.DENIED, store.get("m/a", 10))).contains("the get of", "AccessDenied");
        server.refuse(403, "AccessDenied", "");
        fails(Kind.DENIED, store.put("m/a", text("x")));

        assertThat(server.requests).hasSize(9);
    }

    @Test
    void shouldNotTakeAProxysPageForAMissingKeyOrAnEmptyListing() {
        server.respond(404, "<html><body>no backend</body></html>");
        server.respond(404, "");
        server.respond(200, "<html><body>welcome</body></html>");
        server.respond(200, "");

        fails(Kind.DOWN, store.get("a", 10));
        fails(Kind.DOWN, store.delete("a"));
        fails(Kind.DOWN, store.list("a/", "", 10));
        fails(Kind.DOWN, store.list("a/", "", 10));
    }

    @Test
    void shouldDeleteAKeyThatTheStoreCallsMissing() {
        server.refuse(404, "NoSuchKey", "");

        assertThat(store.delete("a")).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void shouldCallAServerThatHangsUpDown() {
        assertThat(fails(Kind.DOWN, store.get("a", 10))).contains("127.0.0.1");
    }

    @Test
    void shouldKeepCredentialsOutOfErrors() {
        server.refuse(400, "InvalidToken", "FIRSTID firstsecret firsttoken\nnext line");

        CompletableFuture<ByteBuffer> get = store.get("a", 10);

        assertThat(fails(Kind.DENIED, get)).doesNotContain("FIRSTID", "firstsecret", "firsttoken", "\n");
        assertThat(get.handle((bytes, failure) -> failure).join()).hasNoCause();
    }

    @Test
    void shouldFollowTheCredentialsFileWhileItIsValid() throws IOException {
        for (String content : List.of("aws_access_key_id=HALF", "aws_access_key_id=NEXT\naws_secret_access_key=s")) {
            Files.writeString(credentials, content);
            deadlines.advance(Duration.ofSeconds(1));
            server.respond(204, "");
            store.delete("a").join();
        }

        assertThat(server.requests.remove()).contains("Credential=FIRSTID/", "firsttoken");
        assertThat(server.requests.remove()).contains("Credential=NEXT/").doesNotContain("firsttoken");
    }

    @Test
    void shouldFillSeveralBuffersWithOneRequest() {
        server.respond(206, "234", "Content-Range: bytes 2-4/10");
        List<ByteBuffer> into = List.of(ByteBuffer.allocate(2), ByteBuffer.allocateDirect(1));

        store.get("a", 2, into).join();

        assertThat(into).containsExactly(ByteBuffer.wrap(new byte[] {'2', '3'}), ByteBuffer.wrap(new byte[] {'4'}));
        assertThat(server.requests).singleElement().asString().contains("bytes=2-4");
    }

    @Test
    void shouldGiveNoWrongBytesForARange() {
        server.respond(200, "0123456789");
        server.respond(206, "012", "Content-Range: bytes 0-2/10");
        server.respond(206, "23", "Content-Range: bytes 2-3/10");
        server.respond(206, "23", "Content-Range: bytes 2-4/10");
        server.respond(206, "2345", "Content-Range: bytes 2-4/10");
        server.respond(206, "234");
        server.send(head(206, "Content-Range: bytes 2-4/10", "Content-Length: 3") + "23");
        for (int i = 0; i < 7; i++) {
            fails(Kind.DOWN, store.get("a", 2, ByteBuffer.allocate(3)));
        }

        server.respond(206, "23", "Content-Range: bytes 2-3/4");
        server.refuse(416, "InvalidRange", "");
        fails(Kind.DAMAGED, store.get("a", 2, ByteBuffer.allocate(3)));
        fails(Kind.DAMAGED, store.get("a", 2, ByteBuffer.allocate(3)));

        server.respond(200, "012");
        ByteBuffer whole = ByteBuffer.allocate(3);
        store.get("a", 0, whole).join();
        assertThat(whole.array()).containsExactly('0', '1', '2');
    }

    @Test
    void shouldGiveNeitherAPartOfAnObjectNorTooMuch() {
        server.send(head(200, "Content-Length: 5") + "012");
        server.stallAfter(head(200, "Transfer-Encoding: chunked") + "b\r\n0123456789a\r\n");

        fails(Kind.DOWN, store.get("a", 10));
        fails(Kind.DAMAGED, store.get("a", 10));
    }

    private void page(boolean truncated, String token, String... keys) {
        server.respond(
                200,
                "<ListBucketResult><IsTruncated>" + truncated + "</IsTruncated>"
                        + (token.isEmpty() ? "" : "<NextContinuationToken>" + token + "</NextContinuationToken>")
                        + Arrays.stream(keys)
                                .map(key -> "<Contents><Key>p/m/" + key + "</Key></Contents>")
                                .collect(Collectors.joining())
                        + "</ListBucketResult>");
    }

    @Test
    void shouldContinueAShortListingByItsTokenOrItsLastKey() {
        page(true, "one", "a", "b", "c");
        page(true, "two");
        page(true, "", "d/", "e");
        page(true, "three", "f", "g");

        assertThat(store.list("m/", "m/b", 3).join()).containsExactly("m/c", "m/e", "m/f");

        assertThat(server.requests)
                .satisfiesExactly(
                        request -> assertThat(request).contains("start-after=p%2Fm%2Fb", "max-keys=3"),
                        request -> assertThat(request).contains("continuation-token=one"),
                        request -> assertThat(request).contains("continuation-token=two"),
                        request -> assertThat(request).contains("start-after=p%2Fm%2Fe", "max-keys=1"));
    }

    @Test
    void shouldRefuseAListingThatIsUnsortedOrCannotBeContinued() {
        page(false, "", "b", "a");
        page(true, "");

        assertThat(fails(Kind.DOWN, store.list("m/", "", 10))).contains("ascending");
        assertThat(fails(Kind.DOWN, store.list("m/", "", 10))).contains("truncated");
    }

    @Test
    void shouldNotReadAnEndlessListing() {
        server.stallAfter(head(200) + "<ListBucketResult>" + " ".repeat(S3Http.MAX_DOCUMENT_BYTES));

        assertThat(fails(Kind.DOWN, store.list("m/", "", 10))).contains("a document of over");
    }

    @Test
    void shouldFreeTheThreadAndTheConnectionOfAnExpiredCall() throws InterruptedException {
        for (String sent : List.of("", head(206, "Content-Range: bytes 0-2/3", "Content-Length: 3") + "0")) {
            server.stallAfter(sent);
            CompletableFuture<Void> get = store.get("a", 0, ByteBuffer.allocate(3));
            server.requests.take();
            // The head and the first byte may each arrive while the time passes.
            for (int i = 0; i < 4; i++) {
                deadlines.advance(ThreadedStore.PATIENCE);
            }
            fails(Kind.SLOW, get);

            server.respond(204, "");
            assertThat(store.delete("a")).succeedsWithin(Duration.ofSeconds(30));
            server.requests.take();
        }
    }

    /** Without TLS there are three passes: for Content-MD5, for the signature, and for the request. */
    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
    void shouldNeverInterruptTheReadOfALog(int pass, boolean closes) throws IOException {
        try (FileChannel log = FileChannel.open(Files.writeString(directory.resolve("log"), "x"))) {
            StalledContent content = new StalledContent(log, pass);
            CompletableFuture<Void> put = store.put("a", content);
            content.stalled.join();

            if (closes) {
                threads.close();
            } else {
                deadlines.advance(ThreadedStore.PATIENCE);
            }
            fails(closes ? Kind.DOWN : Kind.SLOW, put);
            content.released.complete(null);
            content.closed.join();

            assertThat(log.isOpen()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"1", "2", "3"})
    void shouldNotBlameTheStoreForContentThatIsGone(int pass) throws IOException {
        FileChannel log = FileChannel.open(Files.writeString(directory.resolve("log"), "x"));
        StalledContent content = new StalledContent(log, pass);
        CompletableFuture<Void> put = store.put("a", content);
        content.stalled.join();

        log.close();
        content.released.complete(null);

        fails(Kind.CONTENT_GONE, put);
        assertThat(content.closed).isDone();
    }
}
