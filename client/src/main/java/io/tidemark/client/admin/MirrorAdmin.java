package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.Endpoint;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.SourceTopics;
import java.util.concurrent.CompletableFuture;

/**
 * Inspects links and their sources through the brokers, so it needs no credentials for a source. Obtained from {@link Admin#mirrors}.
 * Thread-safe. Futures fail with a {@link TidemarkException}, whose error is SOURCE_FAILED if the source has failed.
 */
public final class MirrorAdmin {
    private final AdminCalls calls;

    MirrorAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Returns the links and the states of their partitions, as any broker has them, and the statuses of those that this broker leads.
     *
     * @param link empty for all
     */
    public CompletableFuture<BrokerMirrors> describe(String link) {
        return calls.ask(MirrorAdminMapper.describe(link));
    }

    /** Returns only what that broker alone knows: no links, and no partitions' states. Not retried. */
    public CompletableFuture<BrokerMirrors> describeLocal(Endpoint broker, String link) {
        return calls.askAt(broker, MirrorAdminMapper.describeLocal(link));
    }

    /**
     * Returns a source's cluster id, and its topics that are in the scope.
     *
     * @param name of the source's file; it need not have a link
     */
    public CompletableFuture<SourceTopics> describeSource(String name, MirrorLink.Scope scope) {
        return calls.ask(MirrorAdminMapper.describeSource(name, scope));
    }
}
