package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * A record as one word: {@code offset:timestamp:key:value}, then {@code :name:value} for each header.
 *
 * @param fields all but the two numbers: bytes in hex, or "-" for null
 */
record TextRecord(long offset, long timestampMs, List<String> fields) {
    static TextRecord of(long offset, long timestampMs, byte[] key, byte[] value, Header... headers) {
        Stream<byte[]> ofHeaders =
                Stream.of(headers).flatMap(header -> Stream.of(header.key().getBytes(UTF_8), header.value()));
        List<String> fields = Stream.concat(Stream.of(key, value), ofHeaders)
                .map(bytes -> bytes == null ? "-" : HexFormat.of().formatHex(bytes))
                .toList();
        return new TextRecord(offset, timestampMs, fields);
    }

    static List<TextRecord> parse(String line) {
        return Arrays.stream(line.split(" "))
                .filter(word -> !word.isEmpty())
                .map(word -> List.of(word.split(":", -1)))
                .map(parts -> new TextRecord(
                        Long.parseLong(parts.get(0)), Long.parseLong(parts.get(1)), parts.subList(2, parts.size())))
                .toList();
    }

    static String line(List<TextRecord> records) {
        return records.stream().map(TextRecord::toString).collect(Collectors.joining(" "));
    }

    TextRecord at(long otherOffset) {
        return new TextRecord(otherOffset, timestampMs, fields);
    }

    byte[] key() {
        return bytes(0);
    }

    byte[] value() {
        return bytes(1);
    }

    List<Header> headers() {
        List<Header> headers = new ArrayList<>();
        for (int i = 2; i < fields.size(); i += 2) {
            headers.add(new RecordHeader(new String(bytes(i), UTF_8), bytes(i + 1)));
        }
        return headers;
    }

    private byte[] bytes(int field) {
        return fields.get(field).equals("-") ? null : HexFormat.of().parseHex(fields.get(field));
    }

    @Override
    public String toString() {
        return offset + ":" + timestampMs + ":" + String.join(":", fields);
    }
}
