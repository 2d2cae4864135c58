import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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

        @Override
        public void start(Map<String, String> settings) {
            partition = Map.of("file", settings.get("file"));
            topic = settings.get("topic");
            Map<String, Object> stored = context.offsetStorageReader().offset(partition);
            position = stored == null ? 0 : ((Number) stored.get("position")).intValue();
        }

        @Override
        public List<SourceRecord> poll() throws InterruptedException {
            Thread.sleep(100); // Connect polls again at once.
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

        @Override public String version() { return "1"; }
        @Override public void stop() {}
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
