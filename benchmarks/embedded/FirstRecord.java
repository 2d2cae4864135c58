import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** What both sides do once their broker has started, with the same client. */
final class FirstRecord {
    private FirstRecord() {}

    /** Creates a topic, writes a record with acks=all, and prints the milliseconds from {@code beganNs} to its acknowledgement. */
    static void write(String bootstrap, long beganNs) throws Exception {
        // The default backoff would round each side up to the client's next retry.
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "acks", "all", "retry.backoff.ms", "10");
        try (Admin admin = Admin.create(settings)) {
            admin.createTopics(List.of(new NewTopic("first", 1, (short) 1)))
                    .all()
                    .get();
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("first", "record")).get();
                System.out.println((System.nanoTime() - beganNs) / 1_000_000);
            }
        }
    }
}
