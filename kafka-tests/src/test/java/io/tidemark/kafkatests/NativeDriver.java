package io.tidemark.kafkatests;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Tidemark's Java client, over gRPC. It produces, consumes and searches, with its default acks and fetch size. */
record NativeDriver(List<Endpoint> bootstrap) implements Driver {
    @Override
    public List<String> run(List<String> commands) {
        return commands.stream().map(command -> run(command.split(" ", 6))).toList();
    }

    private String run(String[] words) {
        TopicPartition partition = new TopicPartition(words[1], Integer.parseInt(words[2]));
        return switch (words[0]) {
            case "produce" -> Long.toString(produce(partition, words[3], TextRecord.parse(words[5])));
            case "consume" -> TextRecord.line(consume(partition, Long.parseLong(words[3])));
            case "time" -> Long.toString(offsetAt(partition, Long.parseLong(words[3])));
            default -> throw new IllegalArgumentException("unsupported command: " + words[0]);
        };
    }

    private long produce(TopicPartition to, String codec, List<TextRecord> records) {
        ProducerConfig config = ProducerConfig.of(bootstrap).withCodec(Codec.valueOf(codec.toUpperCase(Locale.ROOT)));
        try (Producer producer = Tidemark.producer(config)) {
            var sent = records.stream()
                    .map(record -> producer.send(toNative(to, record)))
                    .toList();
            return sent.get(sent.size() - 1).join().offset();
        }
    }

    private List<TextRecord> consume(TopicPartition from, long offset) {
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(bootstrap))) {
            consumer.assign(new TreeMap<>(Map.of(from, offset)));
            long end = consumer.endOf(from, LogPosition.LATEST, Duration.ofMinutes(1));
            List<TextRecord> records = new ArrayList<>();
            while (consumer.position(from) < end) {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> records.add(toText(record.record())));
            }
            return records;
        }
    }

    private long offsetAt(TopicPartition in, long timestampMs) {
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(bootstrap))) {
            return consumer.endOf(in, LogPosition.atTime(timestampMs), Duration.ofMinutes(1));
        }
    }

    Member member(String topic, String group, String clientId) {
        GroupConfig config =
                GroupConfig.of(group).withClientId(clientId).withAutoCommitInterval(Duration.ofMillis(100));
        return Member.thread(getClass().getClassLoader(), (output, stopped) -> {
            try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(bootstrap))) {
                consumer.subscribe(config, List.of(topic));
                while (!stopped.get()) {
                    consumer.poll(Duration.ofMillis(20))
                            .forEach(read -> output.add(read.partition().partition() + "@" + read.offset()));
                }
            }
        });
    }

    private static ProducerRecord toNative(TopicPartition to, TextRecord record) {
        List<Header> headers = record.headers().stream()
                .map(header -> new Header(header.key(), buffer(header.value())))
                .toList();
        return new ProducerRecord(
                to.topic(),
                to.partition(),
                record.timestampMs(),
                buffer(record.key()),
                buffer(record.value()),
                headers);
    }

    private static TextRecord toText(LogRecord record) {
        RecordHeader[] headers = record.headers().stream()
                .map(header -> new RecordHeader(header.key(), bytes(header.value())))
                .toArray(RecordHeader[]::new);
        return TextRecord.of(
                record.offset(), record.timestampMs(), bytes(record.key()), bytes(record.value()), headers);
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        if (buffer == null) {
            return null;
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
