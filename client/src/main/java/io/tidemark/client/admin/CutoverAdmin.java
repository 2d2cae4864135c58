package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.FenceState;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.model.mirror.SourceEnds;
import io.tidemark.model.mirror.SyncOutcome;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * The steps of promoting, reversing and verifying mirrors. Obtained from {@link MirrorAdmin#cutover}. Thread-safe. Futures fail with a
 * {@link TidemarkException}, whose error is SOURCE_FAILED if the source has failed.
 */
public final class CutoverAdmin {
    private final AdminCalls calls;

    CutoverAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Returns the ends of all partitions that the source has of these partitions' topics.
     *
     * @param epochs whose ends are wanted too; -1 for none
     */
    public CompletableFuture<SourceEnds> sourceEnds(String link, SortedMap<TopicPartition, Integer> epochs) {
        return calls.read(CutoverAdminMapper.sourceEnds(link, epochs));
    }

    /** Returns the topics' ends at the source, and where it has switched those that were mirrors there. The link need not exist. */
    public CompletableFuture<SourceEnds> takeovers(String link, Collection<String> topics) {
        return calls.read(CutoverAdminMapper.takeovers(link, topics));
    }

    /**
     * Returns the ends of those of the partitions that the broker leads. Not retried.
     *
     * @param epochs whose ends are wanted; -1 for that of the last batch
     */
    public CompletableFuture<SortedMap<TopicPartition, LocalEnds>> localEnds(
            Endpoint broker, SortedMap<TopicPartition, Integer> epochs) {
        return calls.askAt(broker, CutoverAdminMapper.localEnds(epochs));
    }

    /** Checks, sets or lifts the fence of mirrors at their source, as the link's user. */
    public CompletableFuture<FenceState> fence(String link, FenceState.Action action, Collection<String> topics) {
        return calls.ask(CutoverAdminMapper.fence(link, action, topics));
    }

    /** Copies a link's topics, settings and ACLs now. Returns why that has to be repeated, if it has. Not retried. */
    public CompletableFuture<Optional<String>> sync(Endpoint controller, String link) {
        return sync(controller, link, List.of()).thenApply(SyncOutcome::unfinished);
    }

    /** The same before a promotion of these topics. */
    public CompletableFuture<SyncOutcome> sync(Endpoint controller, String link, Collection<String> topics) {
        return calls.askAt(controller, CutoverAdminMapper.sync(link, topics));
    }

    /** Hashes the beginning of a range, for about a second. The mirror's side needs its leader. Not retried. */
    public CompletableFuture<Digests> digest(Endpoint broker, Digests.Range range) {
        return calls.askAt(broker, CutoverAdminMapper.digest(range));
    }
}
