package io.tidemark.systemtests.store;

import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.testkit.MemoryStore;

final class MemoryContractTest extends StoreContract {
    private final MemoryStore store = new MemoryStore();

    @Override
    ObjectStore store() {
        return store;
    }
}
