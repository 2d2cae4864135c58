package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.client.net.Metadata;
import io.tidemark.mirror.verify.CompactedTail;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.model.mirror.SourceEnds;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/** Explains a wait for mirrors that has timed out, if a {@link CompactedTail} is a cause. */
final class CompactedTails {
    /** Each takes about a second. */
    private static final int MAX_READS = 10;

    private CompactedTails() {}

    /** Returns the cause and the remedy, to be put before other advice; else an empty text. */
    static String advice(MirrorSession session, String link, Collection<TopicPartition> partitions) {
        List<String> found;
        try {
            found = find(session, link, partitions);
        } catch (CommandFailure e) {
            // It must not hide the timeout.
            return "";
        }
        return found.isEmpty()
                ? ""
                : "the source has compacted away the last records of " + String.join(", ", found)
                        + " (KAFKA-17076), and a mirror passes such a gap only with the next record: write one to each"
                        + " at the source, such as a tombstone of an unused key; ";
    }

    private static List<String> find(MirrorSession session, String link, Collection<TopicPartition> partitions) {
        SortedMap<TopicPartition, Integer> asked = Leaders.withoutEpochs(partitions);
        SortedMap<TopicPartition, LocalEnds> own = new Leaders(session).ends(asked);
        SourceEnds source = session.answer(session.admin().mirrors().cutover().sourceEnds(link, asked));
        Metadata metadata = session.answer(session.admin().describeCluster());
        return own.entrySet().stream()
                .filter(each -> CompactedTail.isPossible(each.getValue(), source.partition(each.getKey())))
                .limit(MAX_READS)
                .filter(each -> CompactedTail.isFound(
                        each.getKey(),
                        each.getValue(),
                        source.partition(each.getKey()),
                        new RemoteLogs(session, link, each.getKey(), metadata)))
                .map(each -> each.getKey().toString())
                .toList();
    }
}
