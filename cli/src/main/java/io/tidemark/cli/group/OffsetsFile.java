package io.tidemark.cli.group;

import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the files of {@code group import}. Anything wrong is an {@link IllegalArgumentException} that names the cause and the line. */
final class OffsetsFile {
    static final String GROUP = "group";
    static final String TOPIC = "topic";
    static final String PARTITION = "partition";
    static final String OFFSET = "offset";
    static final String TOPIC_ID = "topicId";
    static final String METADATA = "metadata";

    private static final int MAX_BYTES = 16_000_000;
    private static final int MAX_QUOTED = 60;

    /** @param group empty if the file names none */
    record Entry(long line, String group, GroupOffset offset) {}

    private OffsetsFile() {}

    static List<Entry> read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("it is larger than " + Units.bytes(MAX_BYTES));
        }
        String text = decode(bytes);
        // The content decides the format, because a pipe has no file name.
        List<Entry> entries = text.stripLeading().startsWith("{") ? OffsetsJson.read(text) : OffsetsCsv.read(text);
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("it has no offsets");
        }
        return entries;
    }

    /** The entries of one group, each partition once; {@code group} may be null if the file has only one. */
    static List<Entry> ofGroup(List<Entry> all, @Nullable String group) {
        List<Entry> entries = all.stream()
                .filter(entry -> group == null || entry.group().equals(group))
                .toList();
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("it has no offsets of group " + group);
        }
        Map<TopicPartition, Entry> seen = new TreeMap<>();
        for (Entry entry : entries) {
            String first = entries.get(0).group();
            require(
                    entry.group().equals(first),
                    entry.line(),
                    "group " + quote(entry.group()) + " follows group " + quote(first)
                            + "; choose one with --from-group");
            Entry earlier = seen.put(entry.offset().partition(), entry);
            if (earlier != null) {
                throw error(
                        entry.line(),
                        PartitionName.of(entry.offset().partition()) + " is already on line " + earlier.line());
            }
        }
        return entries;
    }

    /** Validates the fields of one offset, in either format. */
    static Entry entry(long line, Map<String, String> fields) {
        List.of(TOPIC, PARTITION, OFFSET)
                .forEach(key -> require(!fields.getOrDefault(key, "").isEmpty(), line, "the " + key + " is missing"));
        String topic = fields.getOrDefault(TOPIC, "");
        require(TopicNames.isLegal(topic), line, quote(topic) + " is not a topic name");
        String topicId = fields.getOrDefault(TOPIC_ID, "").toLowerCase(Locale.ROOT);
        require(
                topicId.matches("(\\p{XDigit}{32})?"),
                line,
                "the topicId must be 32 hexadecimal digits, not " + quote(topicId));
        TopicPartition partition = new TopicPartition(topic, (int) number(line, fields, PARTITION, Integer.MAX_VALUE));
        long offset = number(line, fields, OFFSET, Long.MAX_VALUE);
        return new Entry(
                line,
                fields.getOrDefault(GROUP, ""),
                new GroupOffset(partition, topicId, offset, fields.getOrDefault(METADATA, ""), 0));
    }

    /** Digits only, or 5.0 as a data frame writes it: 1.234 and 1.2E+11 are a spreadsheet's ambiguous or rounded forms. */
    private static long number(long line, Map<String, String> fields, String key, long max) {
        String text = fields.getOrDefault(key, "").replaceFirst("(?<=\\d)\\.0$", "");
        require(
                text.matches("\\d+"),
                line,
                "the " + key + " must be a non-negative integer in plain digits, not " + quote(text));
        require(
                text.length() <= MAX_QUOTED && new BigInteger(text).compareTo(BigInteger.valueOf(max)) <= 0,
                line,
                "the " + key + " is too large");
        return Long.parseLong(text);
    }

    /** UTF-8, or UTF-16 with a byte order mark, as PowerShell redirects output. */
    private static String decode(byte[] bytes) {
        String start = HexFormat.of().formatHex(bytes, 0, Math.min(2, bytes.length));
        Charset charset =
                start.equals("fffe") || start.equals("feff") ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        boolean isValid = !charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes), chars, true)
                .isError();
        String text = chars.flip().toString();
        int invalid = text.indexOf(0) >= 0 ? text.indexOf(0) : text.length();
        if (!isValid || invalid < text.length()) {
            throw error(
                    (text.substring(0, invalid) + "?").lines().count(),
                    "not " + charset + " text; save the file as JSON or CSV in UTF-8");
        }
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    static String quote(String value) {
        return "\"" + (value.length() > MAX_QUOTED ? value.substring(0, MAX_QUOTED) + "..." : value) + "\"";
    }

    static void require(boolean condition, long line, String otherwise) {
        if (!condition) {
            throw error(line, otherwise);
        }
    }

    static IllegalArgumentException error(long line, String cause) {
        return new IllegalArgumentException("line " + line + ": " + cause);
    }
}
