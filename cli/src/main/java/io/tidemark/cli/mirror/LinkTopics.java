package io.tidemark.cli.mirror;

import io.tidemark.cli.support.ExitCode;
import io.tidemark.mirror.cutover.LocalQuery;
import io.tidemark.model.ClosestName;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The topics of a link that a command is about, as one broker had them.
 *
 * @param partitions all of those topics
 */
record LinkTopics(MirrorLink link, SortedMap<TopicPartition, BrokerMirrors.Partition> partitions) {
    /** @param named empty for all that are, or were, mirrors of the link */
    static LinkTopics of(MirrorSession session, String link, Collection<String> named) {
        BrokerMirrors found = session.describe(link);
        MirrorLink known = found.links().get(link);
        if (known == null) {
            throw session.failure(ExitCode.USAGE, "the link's name is empty", "tidemark mirror status lists the links");
        }
        LinkTopics all = new LinkTopics(known, found.partitions());
        SortedSet<String> names = all.names();
        for (String topic : named) {
            if (!names.contains(topic)) {
                throw session.failure(
                        ExitCode.FAILED,
                        "the link has no topic " + topic
                                + ClosestName.of(topic, List.copyOf(names))
                                        .map(meant -> "; did you mean " + meant + "?")
                                        .orElse(""),
                        "tidemark mirror status " + link + " lists its topics");
            }
        }
        if (names.isEmpty()) {
            throw session.failure(
                    ExitCode.FAILED, "the link has no topics", "tidemark mirror status " + link + " says why");
        }
        return named.isEmpty() ? all : all.only(new TreeSet<>(named)::contains);
    }

    /** A few of the names, for a sentence. */
    static String some(Collection<String> topics) {
        int shown = 3;
        return topics.stream().limit(shown).collect(Collectors.joining(", "))
                + (topics.size() > shown ? " and " + (topics.size() - shown) + " more" : "");
    }

    SortedSet<String> names() {
        return names(state -> true);
    }

    /** The topics with a partition in such a state. */
    SortedSet<String> names(Predicate<MirrorState> has) {
        SortedSet<String> names = new TreeSet<>();
        partitions.forEach((name, each) -> {
            if (has.test(each.state())) {
                names.add(name.topic());
            }
        });
        return names;
    }

    /** Without the topics whose switch has begun: the controller finishes it. */
    LinkTopics mirrors() {
        SortedSet<String> switched = names(MirrorState::isSwitched);
        return only(topic -> !switched.contains(topic));
    }

    /** For each partition, the last epoch that may have been copied. */
    SortedMap<TopicPartition, Integer> copiedEpochs() {
        SortedMap<TopicPartition, Integer> epochs = new TreeMap<>();
        partitions.forEach((name, each) ->
                epochs.put(name, each.state().isSwitched() ? each.state().firstOwnEpoch() - 1 : LocalQuery.LAST_EPOCH));
        return epochs;
    }

    private LinkTopics only(Predicate<String> isWanted) {
        SortedMap<TopicPartition, BrokerMirrors.Partition> kept = new TreeMap<>(partitions);
        kept.keySet().removeIf(name -> !isWanted.test(name.topic()));
        return new LinkTopics(link, kept);
    }
}
