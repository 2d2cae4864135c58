package io.tidemark.core.checkpoint;

import io.tidemark.core.io.Files;
import io.tidemark.model.StorageFormat;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * {@code meta.properties} of a log directory: text lines {@code version}, {@code cluster.id}, {@code broker.id},
 * {@code directory.id}. Written durably when the directory is first used. A damaged one stays where it is: the
 * broker does not use the directory, and an operator looks.
 *
 * <p>The version is the directory's {@link StorageFormat}: every build refuses a version that it does not know.
 */
public final class MetaPropertiesFile {
    /** Name of the file in its log directory. */
    public static final String FILE_NAME = "meta.properties";

    private static final String CLUSTER_ID = "cluster.id";
    private static final String BROKER_ID = "broker.id";
    private static final String DIRECTORY_ID = "directory.id";

    private final AtomicFile file;

    public MetaPropertiesFile(Files files, Path logDirectory) {
        this.file = new AtomicFile(files, logDirectory, FILE_NAME);
    }

    /** With the first storage format. */
    public void write(MetaProperties meta) {
        write(meta, StorageFormat.FIRST);
    }

    public void write(MetaProperties meta, int format) {
        file.write(new PropertiesText()
                .with(CLUSTER_ID, meta.clusterId())
                .with(BROKER_ID, Integer.toString(meta.brokerId()))
                .with(DIRECTORY_ID, meta.directoryId())
                .encode(format));
    }

    /** The directory's storage format; the first if the file is absent or damaged, which {@link #read} reports. */
    public int format() {
        try {
            return PropertiesText.decode(file.read().orElse(new byte[0]), StorageFormat.LATEST)
                    .version();
        } catch (DamagedContentException e) {
            return StorageFormat.FIRST;
        }
    }

    /** Raises the storage format of a readable file to at least {@code format}, durably, and keeps its other lines. */
    public void raiseFormat(int format) {
        if (read().value().isPresent() && format() < format) {
            String text = new String(file.read().orElseThrow(), StandardCharsets.ISO_8859_1);
            file.write(text.replaceAll("(?m)^\\h*version[=:\\h].*$", "version=" + format)
                    .getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    /**
     * Whether Apache Kafka wrote the file: version 0 in ZooKeeper mode, a {@code node.id} in KRaft mode. One flipped bit makes our own
     * file version 0, but does not give it Kafka's header comment or take its {@code directory.id}.
     */
    public boolean isKafkas() {
        return isKafkas(file.read().orElse(new byte[0]));
    }

    /** The same for a file's content. */
    public static boolean isKafkas(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        List<String> lines = text.lines().toList();
        Predicate<String> has = key -> lines.stream().anyMatch(line -> line.startsWith(key + "="));
        return lines.contains("version=0")
                ? has.test(BROKER_ID) && (text.startsWith("#") || !has.test(DIRECTORY_ID))
                : has.test("node.id") && !has.test(BROKER_ID);
    }

    public StoredValue<MetaProperties> read() {
        Optional<byte[]> content = file.read();
        if (content.isEmpty()) {
            return new StoredValue.Absent<>();
        }
        try {
            PropertiesText text = PropertiesText.decode(content.get(), StorageFormat.LATEST);
            long brokerId = text.requiredNumber(BROKER_ID);
            if (brokerId < 0 || brokerId > Integer.MAX_VALUE) {
                throw new DamagedContentException("broker.id is " + brokerId);
            }
            return new StoredValue.Present<>(
                    new MetaProperties(text.required(CLUSTER_ID), (int) brokerId, text.required(DIRECTORY_ID)));
        } catch (DamagedContentException e) {
            return new StoredValue.Damaged<>(file.path(), String.valueOf(e.getMessage()), Optional.empty());
        }
    }
}
