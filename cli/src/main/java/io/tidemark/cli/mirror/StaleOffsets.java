package io.tidemark.cli.mirror;

import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Printable;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import io.tidemark.client.admin.QueueProgress;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The offsets that groups have committed here in topics that become mirrors, or follow a new topic. Those of the other cluster take their place.
 *
 * @param queues the groups that have a queue's progress in place of offsets
 */
record StaleOffsets(MirrorSession session, SortedMap<String, List<TopicPartition>> byGroup, Set<String> queues) {
    /** Fails the command if one of them cannot be deleted. */
    static StaleOffsets of(MirrorSession session, Set<String> topics) {
        GroupAdmin groups = session.admin().groups();
        GroupList all = session.answer(groups.list());
        if (!all.problems().isEmpty()) {
            throw session.failure(
                    ExitCode.FAILED, "cannot list all groups: " + all.problems().getFirst(), "repeat the command");
        }
        SortedMap<String, List<TopicPartition>> byGroup = new TreeMap<>();
        Set<String> queues = new TreeSet<>();
        for (GroupDescription.Summary each : all.groups()) {
            boolean isQueue = each.protocol() == GroupDescription.Protocol.SHARE;
            Stream<TopicPartition> read = isQueue
                    ? session.answer(groups.queueProgress(each.group())).stream()
                            .map(QueueProgress::partition)
                    : session.answer(groups.offsets(each.group())).keySet().stream();
            List<TopicPartition> partitions =
                    read.filter(partition -> topics.contains(partition.topic())).toList();
            if (!partitions.isEmpty()) {
                byGroup.put(each.group(), partitions);
            }
            if (isQueue && !partitions.isEmpty()) {
                requireEmpty(session, each);
                queues.add(each.group());
            }
        }
        StaleOffsets stale = new StaleOffsets(session, byGroup, queues);
        stale.delete(Wire.Effect.VALIDATE_ONLY);
        return stale;
    }

    private static void requireEmpty(MirrorSession session, GroupDescription.Summary queue) {
        if (queue.state() != GroupDescription.State.EMPTY) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "queue " + Printable.of(queue.group()) + " still has members here",
                    "stop its workers, or point them to the other cluster");
        }
    }

    void delete(Wire.Effect effect) {
        byGroup.forEach((group, partitions) -> {
            if (queues.contains(group)) {
                partitions.stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .forEach(topic ->
                                session.answer(session.admin().groups().deleteQueueProgress(group, topic, effect)));
            } else {
                deleteOffsets(group, partitions, effect);
            }
        });
    }

    private void deleteOffsets(String group, List<TopicPartition> partitions, Wire.Effect effect) {
        session.answer(session.admin().groups().deleteOffsets(group, partitions, effect))
                .forEach((partition, error) -> {
                    if (error == ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC) {
                        throw session.failure(
                                ExitCode.REFUSED,
                                "group " + group + " still reads " + partition.topic() + " here",
                                "stop its consumers, or point them to the other cluster");
                    }
                    if (error != ErrorCode.NONE) {
                        throw session.failure(
                                ExitCode.FAILED,
                                "cannot delete the offset of group " + group + " in " + partition + ": " + error,
                                "");
                    }
                });
    }

    /** Once the topics are mirrors: a group that has moved here before must not count as moved any more. */
    static void forget(MirrorSession session, String link, Set<String> topics, Output out) {
        new Waiting()
                .until("", session.cluster().timeout(), () -> {
                    List<String> reading =
                            session.answer(session.admin().mirrors().forgetOffsets(link, topics));
                    return reading.stream()
                            .map(group -> "group " + group + " reads them here")
                            .toList();
                })
                .ifPresent(
                        why -> out.note("warning: the topics are mirrors, but some groups' offsets will not be copied: "
                                + why + "; repeat the command with the topics' names"));
    }
}
