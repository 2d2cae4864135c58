package io.tidemark.core.log;

import io.tidemark.core.io.Files;
import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.log.segment.ResourceCache;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.StrayReplica.Kind;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directories that one broker has set aside. Thread-safe. */
final class SetAsideLogs {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideLogs.class);
    private static final Comparator<SetAsideLog> BY_LENGTH = Comparator.comparing(
            log -> log.content().end(),
            Comparator.comparingInt(LogEnd::lastEpoch).thenComparingLong(LogEnd::offset));

    private final Files io;
    private final ResourceCache descriptors;
    private final Scheduler scheduler;
    private final Duration deleteDelay;
    private final Map<Path, SetAsideLog> logs = new ConcurrentSkipListMap<>();

    SetAsideLogs(Files io, ResourceCache descriptors, Scheduler scheduler, Duration deleteDelay) {
        this.io = io;
        this.descriptors = descriptors;
        this.scheduler = scheduler;
        this.deleteDelay = deleteDelay;
    }

    void add(LogDirectory directory, Path path) {
        logs.put(path, new SetAsideLog(io, directory, path));
    }

    int count() {
        return logs.size();
    }

    /** Forgets those that an operator has moved away. */
    List<StrayReplica> describe() {
        logs.keySet().removeIf(path -> !io.exists(path));
        return logs.values().stream().map(SetAsideLogs::describe).toList();
    }

    private static StrayReplica describe(SetAsideLog log) {
        PartitionDirectoryName.Stray name = log.name();
        String path = log.path().toString();
        try {
            SetAsideLog.Content content = log.content();
            Kind kind = name.superseded() ? Kind.SUPERSEDED : Kind.SET_ASIDE;
            return new StrayReplica(
                    name.partition(),
                    name.topicId(),
                    name.topicId().isEmpty() ? Kind.UNREADABLE : kind,
                    path,
                    content.sizeBytes(),
                    content.end().offset(),
                    content.end().lastEpoch(),
                    content.highestEpoch(),
                    content.history());
        } catch (KafkaStorageException e) {
            LOG.warn("cannot describe {}", path, e);
            return new StrayReplica(name.partition(), name.topicId(), Kind.UNREADABLE, path, 0, -1, -1, -1);
        }
    }

    /** The longest copy of the partition that was set aside for a topic of the same name. */
    Optional<SetAsideLog> restorable(TopicPartition partition, TopicId topicId) {
        if (logs.isEmpty()) {
            return Optional.empty();
        }
        PartitionDirectoryName.Stray name = PartitionDirectoryName.parseStray(
                        PartitionDirectoryName.stray(partition, topicId.toString()))
                .orElseThrow();
        return logs.values().stream()
                .filter(log -> log.name().equals(name) && io.exists(log.path()))
                .max(BY_LENGTH);
    }

    /** Gives the directory its live name back, in place of whatever the checkpoints say about that name. */
    FoundLog restore(SetAsideLog log, TopicPartition partition, TopicId topicId) {
        SetAsideLog.Content content = log.content();
        LogDirectory directory = log.directory();
        directory.forget(List.of(partition));
        directory.recordStart(partition, content::startOffset);
        Path path = rename(log, partition.toString());
        return new FoundLog(
                directory,
                partition,
                topicId,
                path,
                content.denseFrom(),
                directory.forgottenBelow(path),
                DeletedBound.UNKNOWN,
                content.restart());
    }

    /** Renames the directories durably, and deletes their files after the delay. */
    void delete(BiPredicate<TopicId, Path> doomed) {
        for (SetAsideLog log : logs.values()) {
            Optional<TopicId> topicId = log.name().topicId().filter(id -> doomed.test(id, log.path()));
            if (topicId.isPresent() && io.exists(log.path())) {
                Path renamed =
                        rename(log, PartitionDirectoryName.deleted(log.name().partition(), topicId.get()));
                log.directory()
                        .doomed(renamed, log.name().partition(), descriptors)
                        .deleteAfter(deleteDelay, 0, scheduler);
            }
        }
    }

    private Path rename(SetAsideLog log, String to) {
        Path renamed = log.directory().rename(String.valueOf(log.path().getFileName()), to);
        logs.remove(log.path());
        return renamed;
    }
}
