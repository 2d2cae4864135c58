package io.tidemark.systemtests.store;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.DirectoryStore;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreThreads;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryContractTest extends StoreContract {
    private StoreThreads threads;

    @BeforeEach
    void open(@TempDir Path root) {
        ManualClock clock = new ManualClock();
        threads = DirectoryStore.open(
                root, new StoreThreads.Counts(1, 1, 1), new ManualScheduler(clock), clock, new SeededRandomness(1));
        store().put("clusters/c", Content.of(bytes(1))).join();
    }

    @AfterEach
    void close() {
        threads.close();
    }

    @Override
    ObjectStore store() {
        return threads.bucket().manifests();
    }
}
