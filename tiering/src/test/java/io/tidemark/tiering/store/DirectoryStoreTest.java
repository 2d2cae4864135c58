package io.tidemark.tiering.store;

import static io.tidemark.tiering.store.Calls.fails;
import static io.tidemark.tiering.store.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.tiering.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code StoreContract} does not ask of every store. */
final class DirectoryStoreTest {
    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler deadlines = new ManualScheduler(clock);
    private final List<StoreThreads> opened = new ArrayList<>();
    private Path root;
    private ObjectStore store;

    @BeforeEach
    void prepare() throws IOException {
        root = Files.createDirectory(directory.resolve("store"));
        store = open(root);
        store.put("clusters/c", text("marker")).join();
    }

    private ObjectStore open(Path at) {
        StoreThreads threads = DirectoryStore.open(
                at, new StoreThreads.Counts(1, 1, 1), deadlines, clock, new SeededRandomness(opened.size()));
        opened.add(threads);
        return threads.bucket().manifests();
    }

    @AfterEach
    void close() {
        opened.forEach(StoreThreads::close);
    }

    private static void assertWrongBucket(ObjectStore store, String key) {
        fails(Kind.WRONG_BUCKET, store.put(key, text("x")));
        fails(Kind.WRONG_BUCKET, store.get(key, 1));
        fails(Kind.WRONG_BUCKET, store.get(key, 0, ByteBuffer.allocate(1)));
        fails(Kind.WRONG_BUCKET, store.list(key, "", 1));
        fails(Kind.WRONG_BUCKET, store.delete(key));
    }

    @Test
    void shouldFillSeveralBuffersInTurn() {
        store.put("a", text("012345")).join();
        List<ByteBuffer> into = List.of(ByteBuffer.allocate(2), ByteBuffer.allocateDirect(1));

        store.get("a", 2, into).join();

        assertThat(into).containsExactly(ByteBuffer.wrap(new byte[] {'2', '3'}), ByteBuffer.wrap(new byte[] {'4'}));
        fails(Kind.DAMAGED, store.get("a", 4, into));
    }

    @Test
    void shouldCallAMissingRootTheWrongBucketAndNotCreateIt() {
        Path missing = directory.resolve("missing");

        assertWrongBucket(open(missing), "t/0/a");
        assertWrongBucket(open(missing), "clusters/c");

        assertThat(missing).doesNotExist();
    }

    @Test
    void shouldPutNoPartIntoAnEmptyMountPoint() throws IOException {
        Files.move(root, directory.resolve("unmounted"));
        Files.createDirectory(root);

        assertWrongBucket(store, "t/0/a");
        fails(Kind.NOT_FOUND, store.get("clusters/c", 10));

        assertThat(root).isEmptyDirectory();
    }

    @Test
    void shouldShareItsDirectoryAndLeaveNoEmptyOnes() {
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        ObjectStore other = open(root);

        for (int round = 0; round < 40; round++) {
            for (ObjectStore each : List.of(store, other)) {
                String key = "t/0/data/" + calls.size();
                calls.add(each.put(key, text("x")));
                calls.add(each.list("t/", "", 10)
                        .thenAccept(keys -> assertThat(keys).contains(key)));
                calls.add(each.delete(key));
            }
        }
        calls.forEach(CompletableFuture::join);

        assertThat(root.toFile().list()).containsExactlyInAnyOrder("clusters", ".tmp");
        assertThat(root.resolve(".tmp")).isEmptyDirectory();
    }

    @Test
    void shouldHideTemporaryFilesAndRemoveOnlyAbandonedOnes() throws IOException {
        Path abandoned = Files.createFile(root.resolve(".tmp/abandoned"));
        Path ofAnother = Files.createFile(root.resolve(".tmp/in-use"));
        Files.setLastModifiedTime(abandoned, FileTime.fromMillis(clock.wallMs()));
        deadlines.advance(TemporaryFiles.ABANDONED_AFTER.plusMinutes(1));
        Files.setLastModifiedTime(ofAnother, FileTime.fromMillis(clock.wallMs() - 60_000));
        assertThat(store.list("", "", 10).join()).containsExactly("clusters/c");

        store.put("a", text("x")).join();

        assertThat(abandoned).doesNotExist();
        assertThat(ofAnother).exists();
    }

    @Test
    void shouldNeitherInterruptNorFinishAPutThatItsCloseHasEnded() throws Exception {
        try (FileChannel log = FileChannel.open(Files.writeString(directory.resolve("log"), "x"))) {
            StalledContent content = new StalledContent(log, 1);
            CompletableFuture<Void> put = store.put("a", content);
            content.stalled.join();

            opened.get(0).close();
            fails(Kind.DOWN, put);
            content.released.complete(null);

            assertThat(opened.get(0).awaitStopped(Duration.ofMinutes(1))).isTrue();
            assertThat(log.isOpen()).isTrue();
            assertThat(root.resolve("a")).doesNotExist();
            assertThat(root.resolve(".tmp")).isEmptyDirectory();
        }
    }

    @Test
    void shouldTellAFullOrForbiddenDiskFromABrokenOne() {
        DirectoryStore plain = new DirectoryStore(root, clock, new SeededRandomness(1));

        assertThat(plain.kind(new IOException("No space left on device"))).isEqualTo(Kind.FULL);
        assertThat(plain.kind(new FileSystemException("f", null, "Disk quota exceeded")))
                .isEqualTo(Kind.FULL);
        assertThat(plain.kind(new FileSystemException("f", null, "Read-only file system")))
                .isEqualTo(Kind.DENIED);
        assertThat(plain.kind(new AccessDeniedException("f"))).isEqualTo(Kind.DENIED);
        assertThat(plain.kind(new IOException("Input/output error"))).isEqualTo(Kind.DOWN);
    }
}
