package io.tidemark.server.metadata;

import io.tidemark.mirror.LinkScope;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names that links may still give to mirrors. The source is not asked, since it may create the topic a moment later. A link claims no
 * name once it has switched topics and no mirror, so that new applications work after a move or a failover. Immutable.
 */
public final class LinkedNames {
    public static final LinkedNames NONE = new LinkedNames(ClusterView.EMPTY);

    private final ClusterView view;
    private final SortedMap<String, LinkScope> claims = new TreeMap<>();

    private LinkedNames(ClusterView view) {
        this.view = view;
        Set<String> copying = new HashSet<>();
        Set<String> switched = new HashSet<>();
        view.topics().values().forEach(topic -> {
            // The controller writes the first partition first.
            PartitionState first = topic.partitions().get(0);
            MirrorState state = first == null ? MirrorState.NONE : first.mirror();
            (state.isMirror() ? copying : switched).add(state.link());
        });
        view.links().forEach((name, link) -> {
            if (copying.contains(name) || !switched.contains(name)) {
                LinkScope.ifValid(link.scope()).ifPresent(scope -> claims.put(name, scope));
            }
        });
    }

    /** Walks the topics only for a new view that has a link. */
    @SuppressWarnings(
            "ReferenceEquality") // A view is replaced when it changes, and comparing two would walk all topics.
    public LinkedNames in(ClusterView now) {
        if (now.links().isEmpty()) {
            return NONE;
        }
        return now == view ? this : new LinkedNames(now);
    }

    /** The link that claims the name. */
    public Optional<String> linkOf(String topic) {
        return claims.entrySet().stream()
                .filter(claim -> claim.getValue().hasTopic(topic))
                .map(claim -> claim.getKey())
                .findFirst();
    }
}
