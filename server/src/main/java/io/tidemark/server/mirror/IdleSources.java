package io.tidemark.server.mirror;

import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The connections that calls have left for the next of their series, which so needs no handshake and login. Confined to the loop. */
final class IdleSources {
    /** Short, since they hold their last response, and a source's file is read only at a connect. */
    static final Duration KEPT = Duration.ofSeconds(2);

    private final int limit;
    private final List<Idle> idle = new ArrayList<>();

    /** @param clusterId the link's, which its connections have checked */
    record Key(String name, String clusterId) {}

    private static final class Idle {
        private final Key key;
        private final SourceCluster source;

        Idle(Key key, SourceCluster source) {
            this.key = key;
            this.source = source;
        }
    }

    IdleSources(int limit) {
        this.limit = limit;
    }

    Optional<SourceCluster> take(Key key) {
        Optional<Idle> found =
                idle.stream().filter(each -> each.key.equals(key)).findFirst();
        found.ifPresent(idle::remove);
        return found.map(each -> each.source);
    }

    void keep(Key key, SourceCluster source, EventLoop loop) {
        if (idle.size() == limit) {
            idle.remove(0).source.close();
        }
        Idle kept = new Idle(key, source);
        idle.add(kept);
        var _ = loop.schedule(KEPT, () -> {
            if (idle.remove(kept)) {
                source.close();
            }
        });
    }

    void close() {
        idle.forEach(each -> each.source.close());
        idle.clear();
    }
}
