package io.tidemark.cli.mirror;

import io.tidemark.mirror.LinkScope;
import io.tidemark.model.mirror.MirrorLink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The scope of the link that {@code mirror reverse} uses. It gets the topics only once they are mirrors: until then the link would report
 * each as another topic in its way. Pure.
 */
final class ReversedScope {
    /** Of a new link. */
    static final MirrorLink.Scope EMPTY =
            new MirrorLink.Scope(List.of(), List.of(), List.of(".*"), true, new TreeMap<>(), 0, new TreeMap<>());

    /** Names are joined up to this length, since a link has few patterns, and each a bounded size. */
    private static final int PATTERN_CHARS = 2_000;

    private ReversedScope() {}

    /** The scope with patterns for exactly those of the topics that its own do not match. */
    static MirrorLink.Scope with(MirrorLink.Scope scope, Collection<String> topics) {
        Optional<LinkScope> known = LinkScope.ifValid(scope);
        List<String> added = new ArrayList<>();
        for (String topic : topics) {
            if (known.filter(each -> each.hasTopic(topic)).isPresent()) {
                continue;
            }
            String literal = topic.replace(".", "\\.");
            int last = added.size() - 1;
            if (last >= 0 && added.get(last).length() + literal.length() < PATTERN_CHARS) {
                added.set(last, added.get(last) + "|" + literal);
            } else {
                added.add(literal);
            }
        }
        return new MirrorLink.Scope(
                Stream.concat(scope.topics().stream(), added.stream())
                        .distinct()
                        .toList(),
                scope.excludedTopics(),
                scope.groups(),
                scope.copiesAcls(),
                scope.principals(),
                scope.replicationFactor(),
                scope.configs());
    }
}
