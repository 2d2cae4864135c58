package io.tidemark.cli.serde;

import io.tidemark.cli.schema.SchemaException;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import picocli.CommandLine;

/** Options as they are typed, and bytes as hex. */
final class Fixtures {
    static final String ORDER = """
            {"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""";
    static final String MESSAGES = """
            syntax = "proto3";
            message A { int32 a = 1; }
            message B { message Inner { int32 inner = 1; } int32 b = 1; }
            """;

    private Fixtures() {}

    static Serdes open(String... options) {
        return CommandLine.populateCommand(new SchemaOptions(), options).open();
    }

    static String encode(String json, String... options) throws SchemaException {
        Encoder encoder =
                CommandLine.populateCommand(new EncodeOptions(), options).encoder(Part.VALUE);
        return HexFormat.of().formatHex(encoder.encode(json));
    }

    static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replaceAll("[ -]", "")))
                .asReadOnlyBuffer();
    }

    static LogRecord record(String hex, Header... headers) {
        return new LogRecord(0, 0, null, bytes(hex), List.of(headers));
    }

    /** The JSON, or else the result as text. */
    static String decode(Decoder decoder, String hex, Header... headers) {
        Decoded decoded = decoder.decode(record(hex, headers));
        return decoded instanceof Decoded.Value value ? value.json().toString() : decoded.toString();
    }
}
