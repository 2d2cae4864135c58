package io.tidemark.cli.records;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The place of one record in a log. */
record StoredRecord(TopicPartition partition, long offset) {
    private static final Pattern PLACE = Pattern.compile("([\\w.-]{1,249})/(\\d{1,9})/(\\d{1,18})");
    private static final Duration POLL = Duration.ofMillis(200);

    static StoredRecord parse(String text) {
        Matcher place = PLACE.matcher(text);
        if (!place.matches()) {
            throw new CommandFailure(ExitCode.USAGE, "--copy-from must be TOPIC/PARTITION/OFFSET, such as orders/0/42");
        }
        return new StoredRecord(
                new TopicPartition(place.group(1), Integer.parseInt(place.group(2))), Long.parseLong(place.group(3)));
    }

    /** Returns the record at exactly this offset, where a consumer would go on to the next one. */
    LogRecord read(ClusterOptions cluster) {
        Metadata.Topic topic = new TopicLookup(cluster, what()).find(partition.topic());
        if (!topic.partitions().containsKey(partition.partition())) {
            throw TopicLookup.noPartition(what(), topic, partition.partition());
        }
        try (Consumer consumer =
                Tidemark.consumer(ConsumerConfig.of(cluster.bootstrap()), cluster.tls(), cluster.tokens())) {
            long start = consumer.endOf(partition, LogPosition.EARLIEST, cluster.timeout());
            long end = consumer.highWatermark(partition, cluster.timeout());
            if (offset < start) {
                throw failure(ExitCode.FAILED, "it was deleted; the log now begins at offset " + start);
            } else if (offset >= end) {
                throw failure(ExitCode.FAILED, "the log ends before offset " + end);
            }
            consumer.assign(partition.topic(), topic.topicId(), new TreeMap<>(Map.of(partition.partition(), offset)));
            return poll(consumer, cluster.timeout());
        } catch (TidemarkException e) {
            throw cluster.explain(what(), e);
        }
    }

    private LogRecord poll(Consumer consumer, Duration timeout) {
        Clock clock = new SystemClock();
        long startNs = clock.monotonicNs();
        while (clock.monotonicNs() - startNs < timeout.toNanos()) {
            List<ConsumerRecord> records = consumer.poll(POLL, 1);
            if (!records.isEmpty() && records.getFirst().offset() == offset) {
                return requireCopyable(records.getFirst().record());
            } else if (consumer.position(partition) > offset) {
                throw failure(ExitCode.FAILED, "compaction has removed it, or it is a transaction's marker");
            }
        }
        throw failure(ExitCode.TIMED_OUT, "no response within " + timeout.toSeconds() + " s");
    }

    /** Brokers store any bytes as a header's name, but the client has replaced those that are not UTF-8. */
    private LogRecord requireCopyable(LogRecord record) {
        if (record.headers().stream().anyMatch(header -> header.key().indexOf('\ufffd') >= 0)) {
            throw failure(ExitCode.FAILED, "a header's name is not UTF-8 or has U+FFFD, so a copy might differ");
        }
        return record;
    }

    private String what() {
        return "cannot read the record " + partition.topic() + "/" + partition.partition() + "/" + offset;
    }

    private CommandFailure failure(int exitCode, String problem) {
        return new CommandFailure(exitCode, what() + ": " + problem);
    }
}
