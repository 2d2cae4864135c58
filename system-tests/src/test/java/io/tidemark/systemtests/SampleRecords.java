package io.tidemark.systemtests;

import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.record.Codec;
import io.tidemark.record.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** The records of {@code build-tools/write-released-data}, which runs this file with the released client. */
final class SampleRecords {
    private static final int PER_CODEC = 40;

    private SampleRecords() {}

    /** Arguments: the bootstrap addresses, and the number of the first record. */
    public static void main(String[] arguments) throws Exception {
        ProducerConfig config = ProducerConfig.of(
                Arrays.stream(arguments[0].split(",")).map(Endpoint::parse).toList());
        int number = Integer.parseInt(arguments[1]);
        for (Codec codec : Codec.values()) {
            try (Producer producer = Tidemark.producer(config.withCodec(codec))) {
                for (int end = number + PER_CODEC; number < end; number++) {
                    send(producer, number);
                }
            }
        }
    }

    private static void send(Producer producer, int number) throws Exception {
        ByteBuffer key = number % 7 == 0 ? null : bytes("key-" + number);
        List<Header> headers = List.of(new Header("number", bytes("" + number)), new Header("empty", null));
        producer.send(new ProducerRecord("plain", number % 2, null, key, bytes("value-" + number), headers))
                .get();
        // Some keys are written once, so that the cleaner leaves records between its gaps.
        ByteBuffer repeatedKey = bytes("key-" + (number % 10 == 0 ? number : number % 10));
        ByteBuffer valueOrTombstone = number % 30 == 0 ? null : bytes("value-" + number);
        producer.send(ProducerRecord.of("compacted", repeatedKey, valueOrTombstone))
                .get();
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
