package io.tidemark.mirror.sync;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.LinkScope;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.runtime.EventLoop;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over a link's source.
 *
 * @param isWanted false once the link has changed or is gone; nothing more is begun then
 * @param onSkipped told of each change that {@link #mayChange} forbids
 */
record Round(
        SyncEnvironment environment,
        EventLoop loop,
        SourceCluster source,
        MirrorLink link,
        LinkScope scope,
        BooleanSupplier isWanted,
        Runnable onSkipped) {
    private static final Logger LOG = LoggerFactory.getLogger(Round.class);

    /** Whether this broker may still change the cluster for the link. */
    boolean mayChange() {
        LocalCluster cluster = environment.cluster();
        boolean isAllowed = isWanted.getAsBoolean()
                && cluster.isController()
                && link.equals(cluster.links().get(link.name()));
        if (!isAllowed) {
            onSkipped.run();
        }
        return isAllowed;
    }

    void report(LinkProblems.Kind kind, SortedMap<String, String> problems) {
        if (isWanted.getAsBoolean()) {
            environment
                    .problems()
                    .replace(link.name(), kind, problems)
                    .forEach(each -> LOG.warn("link {}: {}: {}", each.link(), each.subject(), each.message()));
        }
    }

    long nowNs() {
        return environment.clock().monotonicNs();
    }
}
