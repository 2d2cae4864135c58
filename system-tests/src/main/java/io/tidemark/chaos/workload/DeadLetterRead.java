package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.QueueEvent;
import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.net.Wire;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Reads the queue's dead-letter topic from its beginning. */
final class DeadLetterRead {
    private static final String PREFIX = "__dlq.errors.";

    private DeadLetterRead() {}

    /** Empty if a partition cannot be read within the limit, which fails the run. */
    static Optional<List<Job>> all(Recording recording, List<Endpoint> bootstrap, Duration limit) {
        WorkloadPlan plan = recording.info().workload();
        List<TopicPartition> sources = plan.partitions();
        List<Job> letters = new ArrayList<>();
        try (Consumer consumer = Tidemark.consumer(
                NativeConsumerClient.config(bootstrap),
                recording.login(Account.CONSUMER).tls())) {
            for (int number = 0; number < plan.brokers(); number++) {
                read(consumer, new TopicPartition(QueuePlan.DEAD_LETTERS, number), limit)
                        .forEach(letter -> letters.add(job(letter, sources)));
            }
            return Optional.of(letters);
        } catch (TidemarkException | NumberFormatException e) {
            recording.expectationFailed("the dead letters can be read: " + e);
            return Optional.empty();
        }
    }

    private static List<LogRecord> read(Consumer consumer, TopicPartition partition, Duration limit) {
        long end = consumer.endOf(partition, Wire.LogPosition.LATEST, limit);
        consumer.assign(new TreeMap<>(Map.of(partition, 0L)));
        List<LogRecord> records = new ArrayList<>();
        BooleanSupplier readOn = () -> {
            consumer.poll(ConsumerClient.MAX_WAIT).forEach(read -> records.add(read.record()));
            return consumer.position(partition) >= end;
        };
        if (!Pause.until(readOn, limit)) {
            throw new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, partition + " was not read up to " + end);
        }
        return records;
    }

    private static Job job(LogRecord letter, List<TopicPartition> sources) {
        TopicPartition source =
                new TopicPartition(header(letter, "topic"), Integer.parseInt(header(letter, "partition")));
        return new Job(
                sources.indexOf(source),
                Long.parseLong(header(letter, "offset")),
                header(letter, "omitted").equals("removed") ? QueueEvent.REMOVED : Payloads.valueOf(letter.value()),
                Integer.parseInt(header(letter, "delivery.count")));
    }

    /** Empty if it is absent. */
    private static String header(LogRecord letter, String name) {
        for (Header header : letter.headers()) {
            ByteBuffer value = header.value();
            if (header.key().equals(PREFIX + name) && value != null) {
                return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
            }
        }
        return "";
    }
}
