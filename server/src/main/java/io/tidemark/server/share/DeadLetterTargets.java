package io.tidemark.server.share;

import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.model.Access;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.settings.DeadLetterTopics;
import java.util.Objects;
import java.util.Optional;

/** Decides whether dead letters may be written, and to which partition, for one state of the cluster. Pure. */
record DeadLetterTargets(ClusterView view, AclPolicy acls) {
    Optional<String> objection(TopicPartition source, DeadLetters target) {
        return missingRight(source, target).or(() -> DeadLetterTopics.objection(view, target.topic()));
    }

    /** Only for a target without an objection. */
    TopicPartition partition(TopicPartition source, DeadLetters target) {
        TopicState topic = Objects.requireNonNull(view.topics().get(target.topic()));
        return new TopicPartition(
                topic.name(),
                source.partition() % Math.max(1, topic.partitions().size()));
    }

    /** The broker copies in its own name. Without this check, the right to configure a group would read and write topics. */
    private Optional<String> missingRight(TopicPartition source, DeadLetters target) {
        if (!acls.isEnforced() || target.principal().isEmpty()) {
            return Optional.empty();
        }
        Principal principal;
        try {
            principal = new Principal(target.principal());
        } catch (IllegalArgumentException e) {
            return Optional.of("the stored principal is invalid, so name the dead-letter topic again");
        }
        Access read = Access.toTopic(Access.Operation.READ, source.topic());
        Access write = Access.toTopic(Access.Operation.WRITE, target.topic());
        return acls.isExempt(principal)
                ? Optional.empty()
                : acls.objection(principal, target.host(), read)
                        .or(() -> acls.objection(principal, target.host(), write));
    }
}
