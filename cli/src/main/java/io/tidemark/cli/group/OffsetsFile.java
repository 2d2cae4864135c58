package io.tidemark.cli.group;

import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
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
    private static final int MAX_DIGITS = 60;
    private static final Pattern YAML = Pattern.compile("(?m)^formatVersion:");

    /** @param group empty if the file names none */
    record Entry(long line, String group, GroupOffset offset) {}

    private OffsetsFile() {}

    static List<Entry> read(InputStream in, Consumer<String> warnings) throws IOException {
        TextFile file;
        try {
            file = TextFile.read(in, MAX_BYTES);
        } catch (TextFile.MalformedException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (file.isGuessed()) {
            warnings.accept("it is not UTF-8, so it is read as Latin-1");
        }
        String text = file.text();
        // The content decides the format, because a pipe has no file name.
        List<Entry> entries = Document.isJson(text) || YAML.matcher(text).find()
                ? OffsetsJson.read(Document.parse(text, warnings))
                : OffsetsCsv.read(text);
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
            String first = entries.getFirst().group();
            require(
                    entry.group().equals(first),
                    entry.line(),
                    "group " + Document.quote(entry.group()) + " follows group " + Document.quote(first)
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
        require(TopicNames.isLegal(topic), line, Document.quote(topic) + " is not a topic name");
        String topicId = fields.getOrDefault(TOPIC_ID, "").toLowerCase(Locale.ROOT);
        require(
                topicId.matches("(\\p{XDigit}{32})?"),
                line,
                "the topicId must be 32 hexadecimal digits, not " + Document.quote(topicId));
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
                "the " + key + " must be a non-negative integer in plain digits, not " + Document.quote(text));
        require(
                text.length() <= MAX_DIGITS && new BigInteger(text).compareTo(BigInteger.valueOf(max)) <= 0,
                line,
                "the " + key + " is too large");
        return Long.parseLong(text);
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
