import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/** Connectors with one task each: from the lines of a growing ASCII "file" to a "topic", and from topics to a "file". */
public final class Lines {
    public static final class Source extends SourceConnector {
        private Map<String, String> settings;

        @Override public void start(Map<String, String> settings) { this.settings = settings; }
        @Override public Class<? extends Task> taskClass() { return Reader.class; }
        @Override public List<Map<String, String>> taskConfigs(int max) { return List.of(settings); }
        @Override public ConfigDef config() { return new ConfigDef(); }
        @Override public String version() { return "1"; }
        @Override public void stop() {}
    }

    public static final class Sink extends SinkConnector {
        private Map<String, String> settings;

        @Override public void start(Map<String, String> settings) { this.settings = settings; }
        @Override public Class<? extends Task> taskClass() { return Writer.class; }
        @Override public List<Map<String, String>> taskConfigs(int max) { return List.of(settings); }
        @Override public ConfigDef config() { return new ConfigDef(); }
        @Override public String version() { return "1"; }
        @Override public void stop() {}
    }

    /** Resumes at the position that Connect has stored. */
    public static final class Reader extends SourceTask {
        private Map<String, String> partition;
        private String topic;
        private int position;
        private WatchService changes;

        @Override
        public void start(Map<String, String> settings) {
            partition = Map.of("file", settings.get("file"));
            topic = settings.get("topic");
            Map<String, Object> stored = context.offsetStorageReader().offset(partition);
            position = stored == null ? 0 : ((Number) stored.get("position")).intValue();
            try {
                Path directory = Path.of(settings.get("file")).getParent();
                changes = directory.getFileSystem().newWatchService();
                directory.register(changes, StandardWatchEventKinds.ENTRY_MODIFY);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public List<SourceRecord> poll() throws InterruptedException {
            List<SourceRecord> records = newLines();
            // Connect polls again at once, and can stop the task only between polls.
            WatchKey change = records.isEmpty() ? changes.poll(1, TimeUnit.SECONDS) : null;
            if (change != null) {
                change.pollEvents();
                change.reset();
            }
            return records;
        }

        private List<SourceRecord> newLines() {
            try {
                String text = Files.readString(Path.of(partition.get("file")));
                List<SourceRecord> records = new ArrayList<>();
                for (int end; (end = text.indexOf('\n', position)) >= 0; position = end + 1) {
                    String line = text.substring(position, end);
                    records.add(new SourceRecord(
                            partition, Map.of("position", end + 1), topic, Schema.STRING_SCHEMA, line, Schema.STRING_SCHEMA, line));
                }
                return records;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void stop() {
            try {
                changes.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override public String version() { return "1"; }
    }

    /** Appends each line with one write, so that a kill leaves no partial line. */
    public static final class Writer extends SinkTask {
        private Path file;

        @Override
        public void put(Collection<SinkRecord> records) {
            try {
                for (SinkRecord record : records) {
                    Files.writeString(file, record.value() + "\n", StandardOpenOption.APPEND);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override public void start(Map<String, String> settings) { file = Path.of(settings.get("file")); }
        @Override public String version() { return "1"; }
        @Override public void stop() {}
    }
}
