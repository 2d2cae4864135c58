package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.mirror.LinkScope;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What each topic, here or at the source, is to a link. Internal topics are in none of the sets. Pure. */
public final class TopicSurvey {
    private final SortedMap<String, SourceMetadata.Topic> followed = new TreeMap<>();
    private final SortedMap<String, String> problems = new TreeMap<>();
    private final NavigableSet<String> copied = new TreeSet<>();
    private final NavigableSet<String> switched = new TreeSet<>();
    private final NavigableSet<String> foreign = new TreeSet<>();
    private final NavigableSet<String> outOfScope = new TreeSet<>();

    private TopicSurvey() {}

    /** @param source with all its topics */
    public static TopicSurvey of(
            String link, LinkScope scope, SourceMetadata source, SortedMap<String, TopicState> here) {
        TopicSurvey survey = new TopicSurvey();
        here.values().stream()
                .filter(topic -> !LinkScope.isInternal(topic.name()))
                .forEach(topic -> survey.setOf(link, topic).add(topic.name()));
        source.topics().forEach((name, topic) -> {
            if (!topic.isInternal() && !LinkScope.isInternal(name) && !survey.switched.contains(name)) {
                survey.onSourceTopic(name, topic, scope, here.get(name));
            }
        });
        return survey;
    }

    /** Whether all its partitions are mirrors of the link. */
    static boolean isMirror(String link, TopicState topic) {
        return states(topic).allMatch(state -> state.isMirror() && state.link().equals(link));
    }

    private static Stream<MirrorState> states(TopicState topic) {
        return topic.partitions().values().stream().map(PartitionState::mirror);
    }

    private Set<String> setOf(String link, TopicState topic) {
        if (isMirror(link, topic)) {
            return copied;
        }
        return states(topic).anyMatch(state -> state.link().equals(link)) ? switched : foreign;
    }

    private void onSourceTopic(String name, SourceMetadata.Topic topic, LinkScope scope, @Nullable TopicState own) {
        if (!copied.contains(name) && !scope.hasTopic(name)) {
            outOfScope.add(name);
        } else if (foreign.contains(name)) {
            problems.put(
                    name,
                    "another topic has this name here; exclude the name from the link, or delete that topic if nobody needs it");
        } else {
            copied.add(name);
            // Kafka lists a topic without partitions while it creates it.
            if (topic.error() != KafkaError.LEADER_NOT_AVAILABLE
                    || !topic.partitions().isEmpty()) {
                flaw(topic)
                        .or(() -> Optional.ofNullable(own).flatMap(mirror -> mismatch(topic, mirror)))
                        .ifPresentOrElse(why -> problems.put(name, why), () -> followed.put(name, topic));
            }
        }
    }

    private static Optional<String> flaw(SourceMetadata.Topic topic) {
        if (topic.error() != KafkaError.NONE && topic.error() != KafkaError.LEADER_NOT_AVAILABLE) {
            return Optional.of("the source describes it with " + topic.error());
        }
        return topic.partitions().isEmpty()
                        || topic.partitions().lastKey() != topic.partitions().size() - 1
                ? Optional.of("the source does not list all its partitions")
                : Optional.empty();
    }

    private static Optional<String> mismatch(SourceMetadata.Topic topic, TopicState mirror) {
        String consequence = "; the mirror gets no partitions or settings from it";
        if (states(mirror).anyMatch(state -> isAnother(topic, state))) {
            return Optional.of("the source's topic has another id than the one that was copied" + consequence);
        }
        if (topic.partitions().size() < mirror.partitions().size()) {
            return Optional.of("the source's topic has fewer partitions than the mirror" + consequence);
        }
        boolean isStopped = states(mirror).anyMatch(state -> state.mode() == MirrorState.Mode.STOPPED);
        return isStopped && topic.id().equals(Absent.TOPIC_ID)
                ? Optional.of("it is stopped, and the source's topic has no id to recognize it by" + consequence)
                : Optional.empty();
    }

    /** Whether the ids show that the source has created the topic again. */
    static boolean isAnother(SourceMetadata.Topic topic, MirrorState state) {
        return !topic.id().equals(state.sourceTopicId())
                && !topic.id().equals(Absent.TOPIC_ID)
                && !state.sourceTopicId().equals(Absent.TOPIC_ID);
    }

    /** The source's topics that are to be created, or whose mirrors are to follow them. */
    public SortedMap<String, SourceMetadata.Topic> followed() {
        return Collections.unmodifiableSortedMap(followed);
    }

    /** Why each other topic in the scope is not followed. */
    public SortedMap<String, String> problems() {
        return Collections.unmodifiableSortedMap(problems);
    }

    /** The link's mirrors, and the topics that are to become some. */
    public NavigableSet<String> copied() {
        return Collections.unmodifiableNavigableSet(copied);
    }

    /** The link's topics that take writes here. */
    public NavigableSet<String> switched() {
        return Collections.unmodifiableNavigableSet(switched);
    }

    /** This cluster's other topics. */
    public NavigableSet<String> foreign() {
        return Collections.unmodifiableNavigableSet(foreign);
    }

    /** The source's other topics. */
    public NavigableSet<String> outOfScope() {
        return Collections.unmodifiableNavigableSet(outOfScope);
    }
}
