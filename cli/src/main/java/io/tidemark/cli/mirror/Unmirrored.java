package io.tidemark.cli.mirror;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.SourceTopics;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the source's topics that are in a link's scope and lack a mirror: they are new, or the link cannot create them. */
final class Unmirrored {
    private Unmirrored() {}

    static SortedSet<String> read(MirrorSession session, MirrorLink link) {
        SourceTopics source = session.answer(session.admin().mirrors().describeSource(link.name(), link.scope()));
        return of(source, session.describe(link.name()).partitions());
    }

    /**
     * Pure. A mirror that lacks partitions counts too; a switched topic gets none any more.
     *
     * @param here of the link
     */
    static SortedSet<String> of(SourceTopics source, Map<TopicPartition, BrokerMirrors.Partition> here) {
        SortedSet<String> lacking = new TreeSet<>();
        source.partitions().forEach((topic, count) -> {
            BrokerMirrors.Partition first = here.get(new TopicPartition(topic, 0));
            if (first == null
                    || (first.state().isMirror() && !here.containsKey(new TopicPartition(topic, count - 1)))) {
                lacking.add(topic);
            }
        });
        return lacking;
    }

    static String advice(String link) {
        return "tidemark mirror status " + link + " says why; to leave a topic behind, run tidemark mirror add " + link
                + " --exclude TOPIC";
    }
}
