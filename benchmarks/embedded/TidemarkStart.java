import io.tidemark.testkit.TidemarkCluster;

/** One run of {@code benchmarks/startup}. */
public final class TidemarkStart {
    public static void main(String[] arguments) throws Exception {
        long beganNs = System.nanoTime();
        try (TidemarkCluster cluster = TidemarkCluster.builder().start()) {
            FirstRecord.write(cluster.kafkaBootstrap(), beganNs);
        }
    }
}
