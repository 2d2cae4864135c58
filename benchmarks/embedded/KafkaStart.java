import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.apache.kafka.common.test.TestKitNodes;

/** One run of {@code benchmarks/startup}: a single node that is both broker and controller. */
public final class KafkaStart {
    public static void main(String[] arguments) throws Exception {
        long beganNs = System.nanoTime();
        TestKitNodes nodes = new TestKitNodes.Builder()
                .setCombined(true)
                .setNumBrokerNodes(1)
                .setNumControllerNodes(1)
                .build();
        try (KafkaClusterTestKit cluster = new KafkaClusterTestKit.Builder(nodes).build()) {
            cluster.format();
            cluster.startup();
            cluster.waitForReadyBrokers();
            FirstRecord.write(cluster.bootstrapServers(), beganNs);
        }
    }
}
