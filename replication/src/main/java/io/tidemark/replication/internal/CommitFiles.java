package io.tidemark.replication.internal;

import io.tidemark.core.checkpoint.AtomicFile;
import io.tidemark.core.io.Files;
import io.tidemark.model.TopicId;
import io.tidemark.model.internal.InheritedCommit;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code inherited-commits} in each of a broker's log directories: the last {@link InheritedCommit} of each partition, one to a line,
 * and a checksum. One caller at a time.
 */
public final class CommitFiles {
    /** Name of the file in a log directory. */
    public static final String FILE_NAME = "inherited-commits";

    private static final Logger LOG = LoggerFactory.getLogger(CommitFiles.class);
    private static final String VERSION = "version=1";
    private static final int FIELDS = 5;

    private final List<AtomicFile> copies;

    /** Which partition. */
    public record Key(TopicId topicId, int partition) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::topicId).thenComparingInt(Key::partition);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    public CommitFiles(Files files, List<Path> logDirectories) {
        copies = logDirectories.stream()
                .map(directory -> new AtomicFile(files, directory, FILE_NAME))
                .toList();
    }

    /** The latest entries of all directories. A damaged file counts as empty. */
    public SortedMap<Key, InheritedCommit> read() {
        SortedMap<Key, InheritedCommit> latest = new TreeMap<>();
        for (AtomicFile copy : copies) {
            try {
                copy.read()
                        .map(CommitFiles::decode)
                        .orElseGet(TreeMap::new)
                        .forEach((key, commit) -> latest.merge(
                                key, commit, (one, other) -> one.leaderEpoch() > other.leaderEpoch() ? one : other));
            } catch (IllegalArgumentException e) {
                LOG.warn("ignoring the damaged {}: {}", copy.path(), e.getMessage());
            }
        }
        return latest;
    }

    /** Replaces the content, durably; throws {@link io.tidemark.core.runtime.KafkaStorageException}. */
    public void write(SortedMap<Key, InheritedCommit> commits) {
        List<String> lines = new ArrayList<>(List.of(VERSION));
        commits.forEach((key, commit) -> lines.add(key.topicId() + " " + key.partition() + " " + commit.leaderEpoch()
                + " " + commit.lastEpoch() + " " + commit.endOffset()));
        lines.add(checksum(lines));
        byte[] content = bytes(lines);
        copies.forEach(copy -> copy.write(content));
    }

    private static SortedMap<Key, InheritedCommit> decode(byte[] content) {
        List<String> lines =
                new String(content, StandardCharsets.US_ASCII).lines().toList();
        int last = lines.size() - 1;
        if (last < 1 || !lines.getFirst().equals(VERSION)) {
            throw new IllegalArgumentException("it does not begin with " + VERSION + ", or ends there");
        }
        if (!lines.get(last).equals(checksum(lines.subList(0, last)))) {
            throw new IllegalArgumentException("its last line is not its checksum");
        }
        SortedMap<Key, InheritedCommit> commits = new TreeMap<>();
        for (String line : lines.subList(1, last)) {
            String[] fields = line.split(" ", -1);
            if (fields.length < FIELDS) {
                throw new IllegalArgumentException("a line has fewer than " + FIELDS + " fields");
            }
            commits.put(
                    new Key(TopicId.parse(fields[0]), Integer.parseInt(fields[1])),
                    new InheritedCommit(
                            Integer.parseInt(fields[2]), Integer.parseInt(fields[3]), Long.parseLong(fields[4])));
        }
        return commits;
    }

    private static String checksum(List<String> lines) {
        CRC32C crc = new CRC32C();
        crc.update(bytes(lines));
        return "crc32c=" + Long.toHexString(crc.getValue());
    }

    private static byte[] bytes(List<String> lines) {
        return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.US_ASCII);
    }
}
