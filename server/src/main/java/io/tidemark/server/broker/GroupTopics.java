package io.tidemark.server.broker;

import io.tidemark.groups.Links;
import io.tidemark.groups.Topics;
import io.tidemark.mirror.LinkScope;
import io.tidemark.model.MirrorState;
import io.tidemark.model.MirrorState.Mode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.PersistentSortedMap;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.server.metadata.ClusterView;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The topics as groups see them. Most pushes change only leaders and in-sync replicas, and those reuse the last result. */
final class GroupTopics {
    private final Predicate<TopicId> isGone;
    private PersistentSortedMap<String, TopicState> seen = PersistentSortedMap.empty();
    private SortedMap<String, MirrorLink> links = Collections.emptySortedMap();
    private Topics topics;

    /** @param isGone as in {@link Topics} */
    GroupTopics(Predicate<TopicId> isGone) {
        this.isGone = isGone;
        this.topics = new Topics(PersistentSortedMap.<String, Topics.Topic>empty(), isGone);
    }

    /** Costs in proportion to the topics that have changed since the last call. */
    Topics after(ClusterView view) {
        PersistentSortedMap<String, TopicState> now = PersistentSortedMap.copyOf(view.topics());
        now.forEachDifference(seen, (name, before, after) -> take(name, after));
        seen = now;
        if (!view.links().equals(links)) {
            links = view.links();
            SortedMap<String, Links.Scope> scopes = new TreeMap<>();
            links.forEach((name, link) -> scopes.put(name, scopeOf(link)));
            topics = new Topics(
                    topics.byName(), isGone, new Links(scopes, topics.links().version() + 1));
        }
        topics = topics.withFormat(view.format());
        return topics;
    }

    /** With invalid patterns any group may be the link's, so that none loses its tags. */
    private static Links.Scope scopeOf(MirrorLink link) {
        return LinkScope.ifValid(link.scope())
                .map(scope -> new Links.Scope(scope::hasGroup, scope::hasTopic))
                .orElseGet(() -> new Links.Scope(group -> true, topic -> false));
    }

    private void take(String name, @Nullable TopicState topic) {
        PersistentSortedMap<String, Topics.Topic> byName = PersistentSortedMap.copyOf(topics.byName());
        Topics.Topic old = byName.get(name);
        Topics.Topic summary = topic == null
                ? null
                : new Topics.Topic(topic.id(), topic.partitions().size(), mirrorOf(topic));
        if (!Objects.equals(summary, old)) {
            Links known = topics.links();
            topics = new Topics(
                    summary == null ? byName.without(name) : byName.with(name, summary),
                    isGone,
                    old == null || old.mirror() == null ? known : new Links(known.byName(), known.version() + 1));
        }
    }

    /** While a failover is written only in part, the topic's offsets count as copied. */
    private static Topics.@Nullable Mirror mirrorOf(TopicState topic) {
        PartitionState first = topic.partitions().get(0);
        if (first == null || first.mirror().mode() == Mode.NONE) {
            return null;
        }
        boolean isMirror = false;
        boolean isPromoted = false;
        SortedMap<Integer, Long> resets = new TreeMap<>();
        for (PartitionState state : topic.partitions().values()) {
            MirrorState mirror = state.mirror();
            isMirror |= mirror.isMirror();
            isPromoted |= mirror.mode() == Mode.PROMOTED;
            if (mirror.mode() == Mode.RESETTING) {
                resets.put(state.partition().partition(), mirror.resetOffset());
            }
        }
        return isMirror || isPromoted ? new Topics.Mirror(first.mirror().link(), !isMirror, resets) : null;
    }
}
