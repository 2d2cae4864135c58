package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.core.config.BatchSizeLimit;
import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Links that come, change and go. */
final class LinkChange {
    private static final int LONGEST_CLUSTER_ID = 255;

    /** What quotes and separators add to a text. */
    private static final int BYTES_PER_TEXT = 4;

    private LinkChange() {}

    static Answer create(ClusterDraft draft, MirrorLink wanted, Effect effect) {
        VersionedLink old = draft.links().get(wanted.name());
        if (old == null) {
            return new CapacityCheck(draft)
                    .of(ClusterLimit.LINKS, 1)
                    .map(Answer.class::cast)
                    .orElseGet(() -> put(draft, wanted, bytes(wanted), effect));
        }
        return old.link().equals(wanted)
                ? new Answer.Done()
                : new Answer.Refused(
                        ErrorCode.POLICY_VIOLATION, "link " + wanted.name() + " exists with other settings");
    }

    static Answer alter(ClusterDraft draft, MirrorLink old, MirrorChange.AlterLink change, Effect effect) {
        MirrorLink next = change.appliedTo(old);
        return next.equals(old) ? new Answer.Done() : put(draft, next, bytes(next) - bytes(old), effect);
    }

    static Answer delete(ClusterDraft draft, String name, Effect effect) {
        List<String> mirrors = draft.topics().values().stream()
                .filter(topic ->
                        topic.mirror().isMirror() && topic.mirror().link().equals(name))
                .map(Topic::name)
                .toList();
        if (!mirrors.isEmpty()) {
            return new Answer.Refused(
                    ErrorCode.POLICY_VIOLATION,
                    "link " + name + " still has mirrors (" + mirrors.getFirst()
                            + (mirrors.size() == 1 ? "" : " and " + (mirrors.size() - 1) + " more")
                            + "): promote them, fail over, or delete them first");
        }
        VersionedLink old = draft.links().get(name);
        if (old != null && effect == Effect.APPLIED) {
            draft.removeLink(old);
        }
        return new Answer.Done();
    }

    /** A restored link may have been deleted since the backup, and would copy topics, settings and ACLs from a retired source. */
    static void pauseAll(ClusterDraft draft) {
        for (VersionedLink each : draft.links().values()) {
            MirrorLink link = each.link();
            if (!link.isPaused()) {
                draft.putLink(
                        new MirrorLink(link.name(), link.sourceClusterId(), link.scope(), link.bytesPerSecond(), true));
            }
        }
    }

    /** What a link counts towards {@link ClusterLimit#LINK_BYTES}. */
    static long bytes(MirrorLink link) {
        MirrorLink.Scope scope = link.scope();
        return Stream.<Collection<String>>of(
                        List.of(link.name(), link.sourceClusterId()),
                        scope.topics(),
                        scope.excludedTopics(),
                        scope.groups(),
                        scope.principals().keySet(),
                        scope.principals().values(),
                        scope.configs().keySet(),
                        scope.configs().values())
                .flatMap(Collection::stream)
                .mapToLong(text -> BYTES_PER_TEXT + text.getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }

    private static Answer put(ClusterDraft draft, MirrorLink next, long growth, Effect effect) {
        SortedMap<String, String> configs = KafkaConfigs.nearest(next.scope().configs());
        Optional<Answer.Refused> refusal = objection(next)
                .map(reason -> new Answer.Refused(ErrorCode.INVALID_REQUEST, reason))
                .or(() -> new CapacityCheck(draft).of(ClusterLimit.LINK_BYTES, growth))
                .or(() -> TopicRules.refusal(configs)
                        .or(() -> BatchSizeLimit.refusal(configs))
                        .map(reason -> new Answer.Refused(ErrorCode.INVALID_CONFIG, reason)));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (effect == Effect.APPLIED) {
            draft.putLink(next);
        }
        return new Answer.Done();
    }

    private static Optional<String> objection(MirrorLink link) {
        if (link.sourceClusterId().isEmpty() || link.sourceClusterId().length() > LONGEST_CLUSTER_ID) {
            return Optional.of("the source's cluster id has 1 to " + LONGEST_CLUSTER_ID + " characters");
        }
        return link.bytesPerSecond() < 0 || link.scope().replicationFactor() < 0
                ? Optional.of("a link's throttle and replication factor cannot be negative")
                : Optional.empty();
    }
}
