package io.tidemark.bench.queues;

import java.util.ArrayList;
import java.util.List;

/** Closes a varying number of resources, the last one first. */
final class Scope implements AutoCloseable {
    private final List<Resource> resources = new ArrayList<>();

    /** Closes without a checked exception. */
    interface Resource extends AutoCloseable {
        @Override
        void close();
    }

    <T extends Resource> T add(T resource) {
        resources.add(resource);
        return resource;
    }

    @Override
    public void close() {
        if (!resources.isEmpty()) {
            try {
                resources.removeLast().close();
            } finally {
                close();
            }
        }
    }
}
