package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicNames;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MoveOutcome;
import io.tidemark.model.mirror.SourceTopics;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Inspects links and their sources through the brokers, so it needs no credentials for a source. Obtained from {@link Admin#mirrors}.
 * Thread-safe. Futures fail with a {@link TidemarkException}, whose error is SOURCE_FAILED if the source has failed.
 */
public final class MirrorAdmin {
    private final AdminCalls calls;
    private final CoordinatorCalls coordinators;

    MirrorAdmin(AdminCalls calls, CoordinatorCalls coordinators) {
        this.calls = calls;
        this.coordinators = coordinators;
    }

    /** Returns the steps of promoting, reversing and verifying mirrors. */
    public CutoverAdmin cutover() {
        return new CutoverAdmin(calls);
    }

    /**
     * Returns the links and the states of their partitions, as any broker has them, and the statuses of those that this broker leads.
     *
     * @param link empty for all
     */
    public CompletableFuture<BrokerMirrors> describe(String link) {
        return calls.read(MirrorAdminMapper.describe(link));
    }

    /**
     * Copies a group's offsets a last time, and makes them its own. A group whose consumers join here moves without this.
     *
     * @param isForced to move whatever the source says, with the offsets that can be had
     */
    public CompletableFuture<MoveOutcome> moveGroup(String link, String group, boolean isForced, Wire.Effect effect) {
        return coordinators.call(group, MirrorGroupMapper.move(link, group, isForced, effect != Wire.Effect.APPLIED));
    }

    /**
     * For topics that were reversed: deletes their offsets in all groups, also in those that once moved here, so that the link copies them.
     * Returns the groups that keep theirs, because their members read the topics. May be repeated.
     */
    public CompletableFuture<List<String>> forgetOffsets(String link, Collection<String> topics) {
        return coordinators
                .list(TopicNames.OFFSETS, MirrorGroupMapper.forget(link, topics), group -> group)
                .thenApply(list -> {
                    if (!list.problems().isEmpty()) {
                        throw new Reply.Failure<>(
                                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                        "some groups may still have offsets: " + String.join("; ", list.problems()),
                                        false)
                                .exception();
                    }
                    return list.items();
                });
    }

    /** Returns only what that broker alone knows: no links, and no partitions' states. Not retried. */
    public CompletableFuture<BrokerMirrors> describeLocal(Endpoint broker, String link) {
        return calls.askAt(broker, MirrorAdminMapper.describeLocal(link));
    }

    /**
     * Returns what a link with that scope would not carry over, and what it needs. The broker changes nothing. Not retried.
     *
     * @param name of the source's file; it need not have a link
     */
    public CompletableFuture<MirrorCheck> check(Endpoint broker, String name, MirrorLink.Scope scope) {
        return calls.askAt(broker, SourceCheckMapper.check(name, scope));
    }

    /** Returns only the source's cluster id, and a finding for each of its brokers that this broker cannot use. Not retried. */
    public CompletableFuture<MirrorCheck> reach(Endpoint broker, String name) {
        return calls.askAt(broker, SourceCheckMapper.reach(name));
    }

    /**
     * Returns a source's cluster id, and its topics that are in the scope.
     *
     * @param name of the source's file; it need not have a link
     */
    public CompletableFuture<SourceTopics> describeSource(String name, MirrorLink.Scope scope) {
        return calls.read(MirrorAdminMapper.describeSource(name, scope));
    }
}
