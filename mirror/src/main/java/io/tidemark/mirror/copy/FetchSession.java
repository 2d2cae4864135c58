package io.tidemark.mirror.copy;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FetchMessages.PartitionResult;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** A client's side of a fetch session (KIP-227), with which idle partitions cost the source nothing. Pure; not thread-safe. */
final class FetchSession {
    private static final int FIRST_VERSION_WITH_IDS = 13;
    private static final int CONSUMER = -1;

    private final SafetyRules rules;
    private Map<TopicPartition, Entry> sent = new LinkedHashMap<>();
    private boolean usesIds;
    private int id;
    private int epoch;
    private boolean isFullDue;

    /** @param topicId all zeros to fetch by name */
    record Entry(UUID topicId, int currentEpoch, long offset, int maxBytes) {}

    /** A request with its version. */
    record Call(int version, FetchMessages.Request request) {}

    /**
     * @param isIncremental whether the partitions that it lacks are unchanged
     * @param isWithheld whether a quota has emptied it. Kafka then sends no error and no partition, whatever it has
     */
    record Results(Map<TopicPartition, PartitionResult> partitions, boolean isIncremental, boolean isWithheld) {}

    FetchSession(SafetyRules rules) {
        this.rules = rules;
    }

    /** Whether the last request named its topics by id. */
    boolean usesIds() {
        return usesIds;
    }

    /** Makes the next response have the partition. An incremental one leaves out what the source has told before, even if it is named. */
    void renew(TopicPartition partition) {
        isFullDue |= sent.containsKey(partition);
    }

    /** @param wanted in the order in which they are to be served; the session keeps the map */
    Call next(Map<TopicPartition, Entry> wanted, int newestVersion, int maxWaitMs, int maxBytes) {
        boolean hasIds = newestVersion >= FIRST_VERSION_WITH_IDS
                && wanted.values().stream().noneMatch(entry -> entry.topicId().equals(Absent.TOPIC_ID));
        Map<TopicPartition, Entry> forgotten = new LinkedHashMap<>(sent);
        forgotten.keySet().removeAll(wanted.keySet());
        Map<TopicPartition, Entry> changed = new LinkedHashMap<>();
        boolean keepsIds = hasIds == usesIds;
        for (Map.Entry<TopicPartition, Entry> each : wanted.entrySet()) {
            Entry before = sent.get(each.getKey());
            if (!each.getValue().equals(before)) {
                changed.put(each.getKey(), each.getValue());
                keepsIds &= before == null
                        || before.topicId().equals(each.getValue().topicId());
            }
        }
        if (!keepsIds || isFullDue) {
            epoch = 0;
            isFullDue = false;
        }
        usesIds = hasIds;
        sent = wanted;
        FetchMessages.Request request = new FetchMessages.Request(
                CONSUMER,
                maxWaitMs,
                1,
                maxBytes,
                0,
                id,
                epoch,
                topics(epoch == 0 ? wanted : changed),
                epoch == 0 ? List.of() : forgotten(forgotten),
                "");
        return new Call(hasIds ? newestVersion : Math.min(newestVersion, FIRST_VERSION_WITH_IDS - 1), request);
    }

    /** @throws SourceException if the source has refused the fetch, or sent what was not asked for */
    Results onResponse(FetchMessages.Response response) {
        boolean wasIncremental = epoch > 0;
        KafkaError error = response.errorCode();
        id = error == KafkaError.NONE ? response.sessionId() : 0;
        epoch = id == 0 ? 0 : Math.max(1, epoch + 1);
        if (error == KafkaError.NONE) {
            boolean isWithheld = response.throttleTimeMs() > 0
                    && response.responses().isEmpty()
                    && rules.keeps(SafetyRule.LAG_IS_CONFIRMED);
            return new Results(partitions(response), wasIncremental && id != 0 && !isWithheld, isWithheld);
        }
        if (!wasIncremental) {
            throw new SourceException(SourceException.Kind.REFUSED, "the source refuses fetches with " + error);
        }
        return new Results(new LinkedHashMap<>(), false, false);
    }

    private Map<TopicPartition, PartitionResult> partitions(FetchMessages.Response response) {
        Map<UUID, String> names = new HashMap<>();
        if (usesIds && !response.responses().isEmpty()) {
            sent.forEach((name, entry) -> names.put(entry.topicId(), name.topic()));
        }
        Map<TopicPartition, PartitionResult> results = new LinkedHashMap<>();
        for (FetchMessages.TopicResult topic : response.responses()) {
            String name = usesIds ? names.getOrDefault(topic.topicId(), "") : topic.topic();
            for (PartitionResult result : topic.partitions()) {
                TopicPartition partition = name.isEmpty() || result.partitionIndex() < 0
                        ? null
                        : new TopicPartition(name, result.partitionIndex());
                if (partition == null || !sent.containsKey(partition) || results.put(partition, result) != null) {
                    throw new SourceException(
                            SourceException.Kind.MALFORMED, "the source has sent a partition that was not fetched");
                }
            }
        }
        return results;
    }

    private static List<FetchMessages.Topic> topics(Map<TopicPartition, Entry> entries) {
        return OffsetQueries.byTopic(
                entries,
                (number, entry) -> new FetchMessages.Partition(
                        number, entry.currentEpoch(), entry.offset(), -1, -1, entry.maxBytes()),
                (name, partitions) -> new FetchMessages.Topic(
                        name, idOf(entries, name, partitions.getFirst().partition()), partitions));
    }

    private static List<FetchMessages.ForgottenTopic> forgotten(Map<TopicPartition, Entry> entries) {
        return OffsetQueries.byTopic(
                entries,
                (number, entry) -> number,
                (name, numbers) ->
                        new FetchMessages.ForgottenTopic(name, idOf(entries, name, numbers.getFirst()), numbers));
    }

    private static UUID idOf(Map<TopicPartition, Entry> entries, String topic, int partition) {
        return Objects.requireNonNull(entries.get(new TopicPartition(topic, partition)))
                .topicId();
    }
}
