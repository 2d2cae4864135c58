package io.tidemark.kafkatests.mirror;

import io.tidemark.testkit.TidemarkCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short way between two embedded clusters. The slow tests of this package have Kafka, consumers and faults. */
final class LinkIT {
    private static final List<String> TOPICS = List.of(Load.PLAIN);

    @Test
    void shouldKeepEveryRecordAtItsOffsetThroughAPromotionUnderLoad(@TempDir Path sources) throws Exception {
        Ledger ledger = new Ledger();
        TidemarkCluster.Builder builder = TidemarkCluster.builder().set("mirror.sources.dir", sources.toString());
        try (TidemarkCluster source = builder.start();
                TidemarkCluster mirror = builder.start()) {
            Access old = Access.plaintext(source.kafkaBootstrap());
            Access next = Access.plaintext(mirror.kafkaBootstrap());
            Operator.writeSource(sources, "old", old.java());
            Operator operator = Operator.at(mirror.bootstrap());
            TOPICS.forEach(topic -> source.createTopic(topic, Load.PARTITIONS));

            try (Load load = new Load(ledger, old.java(), TOPICS)) {
                operator.run("mirror create old --topics app\\..*").succeeded();
                load.awaitProgress();
                operator.run("mirror promote old --yes").succeeded();
                load.awaitRefusal();
            }
            try (Load load = new Load(ledger, next.java(), TOPICS)) {
                load.awaitProgress();
                load.finish();
            }

            ledger.assertExactlyOnce("a consumer of the mirror", Readers.readAll(next, TOPICS));
        }
    }
}
