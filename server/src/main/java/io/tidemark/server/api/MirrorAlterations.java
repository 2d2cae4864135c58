package io.tidemark.server.api;

import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.mapping.MirrorChangeMapper;
import io.tidemark.mirror.LinkScope;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.AlterMirrorRequest;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** AlterMirror: what it is to the controller, and how a broker sees that it has happened. Pure. */
final class MirrorAlterations {
    /** Of one link. Each broker compiles them, and matches each name of the source against them. */
    static final int MAX_PATTERNS = 500;

    private MirrorAlterations() {}

    /** As {@link ControllerCall.EventMapper}. Patterns are compiled here, so that the controller's loop does not wait for that. */
    static LongFunction<ClusterEvent.Request> event(AlterMirrorRequest request, ControllerCall.Context context) {
        MirrorChange change = MirrorChangeMapper.fromWire(request);
        if (change instanceof MirrorChange.CreateLink create) {
            check(create.wanted().scope());
        } else if (change instanceof MirrorChange.AlterLink alter) {
            alter.scope().ifPresent(MirrorAlterations::check);
        }
        // No change that a client may ask for creates a topic.
        return token -> new ClusterEvent.MirrorRequested(
                token, change, new TopicId(0, 0), 0, ControllerCalls.effect(request.getValidateOnly()));
    }

    private static void check(MirrorLink.Scope scope) {
        if (scope.topics().size()
                        + scope.excludedTopics().size()
                        + scope.groups().size()
                > MAX_PATTERNS) {
            throw new IllegalArgumentException("a link has at most " + MAX_PATTERNS + " patterns: join some with |");
        }
        var _ = LinkScope.of(scope);
    }

    /**
     * Whether a view shows the change, which the controller has accepted.
     *
     * @param before the view when it was asked for
     */
    static Predicate<ClusterView> effect(AlterMirrorRequest request, ClusterView before) {
        MirrorChange change = MirrorChangeMapper.fromWire(request);
        return switch (change) {
            case MirrorChange.CreateLink _ -> now -> now.links().containsKey(change.link());
            case MirrorChange.DeleteLink _ -> now -> !now.links().containsKey(change.link());
            case MirrorChange.AlterLink alter ->
                now -> Stream.ofNullable(now.links().get(change.link()))
                        .anyMatch(link -> alter.appliedTo(link).equals(link));
            default ->
                now -> change.topics().stream()
                        .flatMap(name -> Stream.ofNullable(now.topics().get(name)))
                        .flatMap(topic -> topic.partitions().values().stream())
                        .allMatch(state -> shows(change, state, before));
        };
    }

    /** A reset may have ended, and a resumed partition stopped again, before anybody looks. */
    private static boolean shows(MirrorChange change, PartitionState state, ClusterView before) {
        MirrorState mirror = state.mirror();
        int number = state.partition().partition();
        if (change instanceof MirrorChange.Switch switched) {
            return switched.isFailover() ? mirror.mode() == Mode.FAILED_OVER : mirror.isSwitched();
        } else if (change instanceof MirrorChange.Restart restart) {
            return mirror.startOffset() >= restart.offsets().getOrDefault(number, 0L);
        } else if (change instanceof MirrorChange.Reverse) {
            return mirror.isMirror();
        }
        boolean isInNewEpoch = before.partition(state.partition())
                .filter(old -> old.leaderEpoch() == state.leaderEpoch())
                .isEmpty();
        if (change instanceof MirrorChange.CancelSwitch) {
            return isInNewEpoch;
        }
        if (change instanceof MirrorChange.Truncate truncate) {
            return isInNewEpoch
                    || mirror.mode() == Mode.RESETTING
                    || !truncate.offsets().containsKey(number);
        }
        return isInNewEpoch || !mirror.isMirror() || (mirror.mode() != Mode.STOPPED && mirror.skippedOffsets() == 0);
    }
}
