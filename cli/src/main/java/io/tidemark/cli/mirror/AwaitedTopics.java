package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.model.mirror.BrokerMirrors.Problem;
import io.tidemark.model.mirror.MirrorLink;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** Decides when links have a mirror for each topic that their sources had when a wait began. Not thread-safe. */
final class AwaitedTopics {
    /** Between two listings of all topics of a source. */
    static final Duration PAUSE = Duration.ofSeconds(3);

    private final Function<MirrorLink, SortedSet<String>> unmirrored;
    private final Map<String, Listed> byLink = new HashMap<>();

    /** @param isLasting whether an operator has to act */
    record Lack(String text, boolean isLasting) {}

    private record Listed(SortedSet<String> topics, Duration at) {}

    /** @param unmirrored as {@link Unmirrored#read} */
    AwaitedTopics(Function<MirrorLink, SortedSet<String>> unmirrored) {
        this.unmirrored = unmirrored;
    }

    /** Once this is empty, a later survey has all the mirrors. */
    List<Lack> lacks(LinkSurvey survey, Duration waited) {
        return survey.links().stream()
                .flatMap(link -> lack(link, waited).stream())
                .toList();
    }

    private Optional<Lack> lack(LinkSurvey.Link each, Duration waited) {
        String link = each.link().name();
        SortedSet<String> topics;
        try {
            topics = list(each.link(), waited);
        } catch (CommandFailure e) {
            String text = "link " + link + " cannot list its source's topics: " + Waiting.reason(e);
            // After a move or a failover, the source may be gone for good.
            boolean isOver = !each.topics().isEmpty()
                    && each.partitions().noneMatch(row -> row.agreed().isMirror());
            return isOver ? Optional.empty() : Optional.of(new Lack(text, false));
        }
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> obstacle = each.problems().stream()
                .filter(problem -> problem.kind().equals("topic") && topics.contains(problem.subject()))
                .findFirst()
                .map(AwaitedTopics::words)
                .or(() -> Optional.of("the link is paused")
                        .filter(text -> each.link().isPaused()));
        return Optional.of(new Lack(
                "link " + link + " does not mirror all of " + LinkTopics.some(topics)
                        + obstacle.map(text -> " (" + text + ")").orElse(" yet"),
                obstacle.isPresent()));
    }

    private static String words(Problem problem) {
        return problem.subject() + ": " + problem.message();
    }

    /** A topic that the source creates later is not waited for, nor one that it deletes. */
    private SortedSet<String> list(MirrorLink link, Duration waited) {
        Listed last = byLink.get(link.name());
        if (last != null && (last.topics().isEmpty() || waited.minus(last.at()).compareTo(PAUSE) < 0)) {
            return last.topics();
        }
        SortedSet<String> topics = new TreeSet<>(unmirrored.apply(link));
        if (last != null) {
            topics.retainAll(last.topics());
        }
        byLink.put(link.name(), new Listed(topics, waited));
        return topics;
    }
}
