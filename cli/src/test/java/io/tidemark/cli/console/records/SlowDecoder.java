package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.Decoder;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Takes each key for the id of a schema that a registry must be asked for, and fails a test that would wait for that during a turn. */
final class SlowDecoder implements Decoder {
    private final MemoryTopic topic;
    private final List<ByteBuffer> known = new ArrayList<>();
    boolean isDown;

    SlowDecoder(MemoryTopic topic) {
        this.topic = topic;
    }

    @Override
    public boolean isReady(LogRecord record) {
        return known.contains(record.key());
    }

    @Override
    public Decoded decode(LogRecord record) {
        if (!isReady(record)) {
            assertThat(topic.isInTurn)
                    .as("other searches wait for the registry")
                    .isFalse();
            known.add(record.key());
        }
        return isDown
                ? new Decoded.Failed("the registry does not respond", true)
                : new Decoded.Value(JsonParser.parseString("{id:" + record.offset() + "}"), "Avro shop.Order");
    }
}
