package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.store.Refusal;
import io.tidemark.chaos.store.StoreFiles;
import java.util.List;
import java.util.Optional;

/** What only an object store does. Its process and its links fail as those of other hosts. */
final class StoreFaults {
    private StoreFaults() {}

    static Optional<ActiveFault> refuse(Strike strike) {
        StoreFiles store = strike.cluster().testbed().store();
        List<Refusal> all = List.of(Refusal.values());
        Refusal refusal = all.get(strike.random().nextInt(all.size()));
        store.refuse(Optional.of(refusal));
        return ActiveFault.of("responds with " + refusal, () -> store.refuse(Optional.empty()));
    }
}
