import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;

/**
 * Lists the numbers of each day by their remainder, through a repartition topic and a RocksDB store. A number that is processed twice is listed twice.
 * Arguments are settings, as KEY=VALUE. The topics begin with the application's id. Runs from source, so that only the slow tests need Streams.
 */
public final class Collect {
    public static void main(String[] arguments) {
        Properties settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        for (String argument : arguments) {
            String[] parts = argument.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        String id = settings.getProperty("application.id");
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(id + ".numbers")
                .groupBy((key, number) -> "remainder-" + Integer.parseInt(number) % 23)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(1)))
                .reduce((list, number) -> list + " " + number, Materialized.as("lists"))
                .toStream((window, list) -> window.key())
                .to(id + ".lists");
        new KafkaStreams(builder.build(), settings).start();
    }
}
