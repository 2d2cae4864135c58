package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.cli.records.StartOffset;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.Decoder;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.OffsetOutOfRangeException;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A topic whose sources return after a few records, as a turn of the real one ends. */
final class MemoryTopic {
    private static final int RECORDS_PER_READ = 7;
    private static final int LEADERS = 3;

    final SortedMap<Integer, Partition> partitions = new TreeMap<>();
    String id = "first";
    Runnable beforeEachCall = () -> {};
    int openSources;
    int extents;
    int reads;
    boolean isInTurn;

    static final class Partition {
        final TreeMap<Long, LogRecord> records = new TreeMap<>();
        long start;
        long end;
        long uncommitted;
        boolean isOffline;

        Partition add(long timestampMs, String key, String value, Header... headers) {
            records.put(end, new LogRecord(end, timestampMs, bytes(key), bytes(value), List.of(headers)));
            return gap(1);
        }

        Partition add(int count) {
            for (int i = 0; i < count; i++) {
                add(end, "key-" + end, "value-" + end);
            }
            return this;
        }

        /** Offsets without records. */
        Partition gap(long offsets) {
            end += offsets;
            return this;
        }

        long offsetOf(StartOffset wanted) {
            if (wanted.position() == null) {
                return wanted.offset();
            }
            return wanted.position().equals(LogPosition.EARLIEST)
                    ? start
                    : records.values().stream()
                            .filter(record ->
                                    record.timestampMs() >= wanted.position().timestampMs())
                            .mapToLong(LogRecord::offset)
                            .findFirst()
                            .orElse(end);
        }
    }

    static ByteBuffer bytes(String text) {
        return text == null ? null : StandardCharsets.UTF_8.encode(text).asReadOnlyBuffer();
    }

    static Query query(String parameters) {
        return query(parameters, Decoder.NONE);
    }

    static Query query(String parameters, Decoder values) {
        return Query.of(
                Request.of(Request.Method.GET, "records", "topic=orders&" + parameters),
                new Decoders("", "", Decoder.NONE, values),
                new ManualClock());
    }

    static DecodedRecord undecoded(LogRecord record) {
        return DecodedRecord.of(polled(0, record), Decoder.NONE, Decoder.NONE);
    }

    private static ConsumerRecord polled(int partition, LogRecord record) {
        return new ConsumerRecord(new TopicPartition("orders", partition), record, 0);
    }

    Partition partition(int number) {
        return partitions.computeIfAbsent(number, unused -> new Partition());
    }

    Source open(Query query) {
        openSources++;
        return new Reader(query);
    }

    private final class Reader implements Source {
        private final Query query;

        Reader(Query query) {
            this.query = query;
        }

        @Override
        public Extent extent() {
            beforeEachCall.run();
            extents++;
            Extent extent = new Extent(id, new TreeMap<>(), new TreeSet<>());
            partitions.forEach((number, log) -> {
                if (log.isOffline) {
                    extent.offline().add(number);
                } else if (query.partition() == null || query.partition().equals(number)) {
                    extent.logs()
                            .put(
                                    number,
                                    new Extent.Log(
                                            log.start,
                                            log.offsetOf(query.start()),
                                            log.end,
                                            log.end + log.uncommitted));
                }
            });
            return extent;
        }

        @Override
        public Map<Integer, Long> read(String topicId, List<Part> parts, BooleanSupplier isWanted) {
            beforeEachCall.run();
            reads++;
            isInTurn = true;
            Map<Integer, Long> positions = parts.stream()
                    .filter(part -> (part.partition() - parts.get(0).partition()) % LEADERS == 0)
                    .collect(Collectors.toMap(
                            Part::partition, part -> read(part.partition(), part.range(), part.sink())));
            isInTurn = false;
            return positions;
        }

        private long read(int partition, Range range, Predicate<ConsumerRecord> sink) {
            Partition log = partitions.get(partition);
            if (log.isOffline) {
                throw new CommandFailure(ExitCode.TIMED_OUT, "no leader");
            }
            if (range.first() < log.start) {
                throw new OffsetOutOfRangeException(
                        new TopicPartition("orders", partition), range.first(), log.start, -1);
            }
            int left = RECORDS_PER_READ;
            for (LogRecord record :
                    log.records.subMap(range.first(), range.end()).values()) {
                if (!sink.test(polled(partition, record)) || --left == 0) {
                    return record.offset() + 1;
                }
            }
            return log.end;
        }

        @Override
        public void close() {
            openSources--;
        }
    }
}
