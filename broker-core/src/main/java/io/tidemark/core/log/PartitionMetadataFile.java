package io.tidemark.core.log;

import io.tidemark.core.checkpoint.AtomicFile;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.log.internal.LogRestart;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.TopicId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code partition.metadata} of a partition directory: to which topic of that name the data belongs, its {@link GapBound},
 * how far it has forgotten deletions, its {@link DeletedBound} and its {@link LogRestart}, each with its {@link TextChecksum}. Where its line
 * is missing or damaged the gap bound is unknown, and nothing counts as forgotten, deleted or restarted. An id counts
 * unless its checksum speaks against it. Lines with other keys are skipped, and survive a rewrite.
 *
 * <pre>
 * version: 0
 * topic_id: 0123456789abcdef0123456789abcdef
 * topic_id_crc: 5cd03e99
 * dense_from: 0 629e1ae0
 * </pre>
 *
 * <p>Written first, and durable with the force of the directory that follows the first segment: before any record.
 */
public final class PartitionMetadataFile {
    static final String FILE_NAME = "partition.metadata";

    private static final Logger LOG = LoggerFactory.getLogger(PartitionMetadataFile.class);
    private static final String VERSION_LINE = "version: 0";
    private static final String TOPIC_ID_KEY = "topic_id: ";
    private static final String ID_CHECKSUM_KEY = "topic_id_crc: ";
    private static final String DENSE_KEY = "dense_from: ";
    private static final String FORGOTTEN_KEY = "forgotten_below: ";
    private static final String DELETED_KEY = "deleted_below: ";
    private static final String RESTARTED_KEY = "restarted_at: ";
    private static final Pattern NUMBERS_LINE = Pattern.compile("\\w+: (\\d{1,18}(?: \\d{1,10})?) \\w+");
    private static final Pattern OTHER_LINE =
            Pattern.compile("(?!(version|topic_id|topic_id_crc|dense_from):)\\w+: .*");

    private final Files io;
    private final AtomicFile file;

    /** What the file says; {@code denseFrom} may be {@link GapBound#UNKNOWN}. */
    record Content(TopicId topicId, long denseFrom, long forgottenBelow, DeletedBound deleted, LogRestart restart) {
        Content(TopicId topicId, long denseFrom) {
            this(topicId, denseFrom, 0, DeletedBound.UNKNOWN, LogRestart.NONE);
        }
    }

    public PartitionMetadataFile(Files io, Path partitionDirectory) {
        this.io = io;
        this.file = new AtomicFile(io, partitionDirectory, FILE_NAME);
    }

    /** Keeps what the file says of forgotten deletions. */
    void write(TopicId topicId, long denseFrom) throws IOException {
        write(topicId, denseFrom, otherLines().collect(Collectors.joining()));
    }

    void write(TopicId topicId, long denseFrom, long forgottenBelow) throws IOException {
        write(topicId, denseFrom, otherLinesWith(FORGOTTEN_KEY, forgottenBelow));
    }

    void write(TopicId topicId, long denseFrom, DeletedBound deleted) throws IOException {
        write(topicId, denseFrom, otherLinesWith(DELETED_KEY, deleted.offset(), deleted.generation()));
    }

    void write(TopicId topicId, long denseFrom, LogRestart restart) throws IOException {
        write(topicId, denseFrom, otherLinesWith(RESTARTED_KEY, restart.offset(), restart.leaderEpoch()));
    }

    private void write(TopicId topicId, long denseFrom, String otherLines) throws IOException {
        String text = VERSION_LINE + "\n" + TOPIC_ID_KEY + topicId + "\n" + checksumLineOf(topicId) + "\n" + otherLines
                + lineOf(DENSE_KEY, denseFrom) + "\n";
        file.replace(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Empty if the file is missing or says something else. */
    Optional<Content> read() {
        return file.read().flatMap(this::parse);
    }

    /** The offset above which no gap of the log ends; {@link Long#MAX_VALUE} if the file does not say. */
    public long denseFrom() {
        return read().map(Content::denseFrom).orElse(GapBound.UNKNOWN);
    }

    private Stream<String> otherLines() throws IOException {
        Optional<byte[]> old;
        try {
            old = io.exists(file.path()) ? file.read() : Optional.empty();
        } catch (KafkaStorageException e) {
            // This read is part of a write, whose caller fences the log on an IOException.
            throw new IOException(e.getMessage(), e);
        }
        return old.stream()
                .flatMap(content -> new String(content, StandardCharsets.UTF_8).lines())
                .filter(OTHER_LINE.asMatchPredicate())
                .map(line -> line + "\n");
    }

    private String otherLinesWith(String key, long... numbers) throws IOException {
        return otherLines().filter(line -> !line.startsWith(key)).collect(Collectors.joining()) + lineOf(key, numbers)
                + "\n";
    }

    private static String lineOf(String key, long... numbers) {
        String text = LongStream.of(numbers).mapToObj(Long::toString).collect(Collectors.joining(" "));
        return key + text + " " + TextChecksum.of(text);
    }

    /** The numbers of each undamaged line that has this key and so many of them. */
    private static Stream<long[]> numbersIn(List<String> lines, String key, int count) {
        return lines.stream()
                .filter(line -> line.startsWith(key))
                .map(NUMBERS_LINE::matcher)
                .filter(Matcher::matches)
                .map(found -> Stream.of(found.group(1).split(" ", -1))
                        .mapToLong(Long::parseLong)
                        .toArray())
                .filter(numbers -> numbers.length == count && lines.contains(lineOf(key, numbers)));
    }

    private static String checksumLineOf(TopicId topicId) {
        return ID_CHECKSUM_KEY + TextChecksum.of(topicId.toString());
    }

    /** A checksum that was cut short says nothing against the id. */
    private static boolean contradicts(String line, TopicId topicId) {
        return line.startsWith(ID_CHECKSUM_KEY) && !checksumLineOf(topicId).startsWith(line);
    }

    private static Content contentOf(TopicId topicId, List<String> lines) {
        return new Content(
                topicId,
                numbersIn(lines, DENSE_KEY, 1)
                        .mapToLong(numbers -> numbers[0])
                        .min()
                        .orElse(GapBound.UNKNOWN),
                numbersIn(lines, FORGOTTEN_KEY, 1)
                        .mapToLong(numbers -> numbers[0])
                        .max()
                        .orElse(0),
                numbersIn(lines, DELETED_KEY, 2)
                        .map(numbers -> new DeletedBound((int) numbers[1], numbers[0]))
                        .findFirst()
                        .orElse(DeletedBound.UNKNOWN),
                numbersIn(lines, RESTARTED_KEY, 2)
                        .map(numbers -> new LogRestart((int) numbers[1], numbers[0]))
                        .findFirst()
                        .orElse(LogRestart.NONE));
    }

    private Optional<Content> parse(byte[] content) {
        List<String> lines = new String(content, StandardCharsets.UTF_8).lines().toList();
        try {
            if (lines.size() >= 2
                    && lines.get(0).equals(VERSION_LINE)
                    && lines.get(1).startsWith(TOPIC_ID_KEY)) {
                TopicId topicId = TopicId.parse(lines.get(1).substring(TOPIC_ID_KEY.length()));
                if (lines.stream().noneMatch(line -> contradicts(line, topicId))) {
                    return Optional.of(contentOf(topicId, lines));
                }
            }
        } catch (IllegalArgumentException e) {
            LOG.debug("not a topic id", e);
        }
        LOG.error("{} is damaged, or of a newer version", file.path());
        return Optional.empty();
    }
}
