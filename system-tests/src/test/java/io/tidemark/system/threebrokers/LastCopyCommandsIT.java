package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;

/** The runbook for a corrupt last copy. The simulator plays its other way out, the unclean election. */
final class LastCopyCommandsIT extends CommandsIT {
    /** In the record of the first batch. */
    private static final int FLIPPED_BYTE = 66;

    @Test
    void shouldNameTheDamageAndReplicateAgainAfterATrim() throws Exception {
        ok("topic create orders --replica-assignment 1:2 -c segment.bytes=1024 -c min.insync.replicas=1");
        brokers.stop(2);
        write("orders", 0, 40);
        Path segment = brokers.logDirectory(1).resolve("orders-0/00000000000000000000.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[FLIPPED_BYTE] ^= 1;
        Files.write(segment, bytes, StandardOpenOption.WRITE);
        brokers.start(2);

        patiently()
                .untilAsserted(() -> assertThat(run("cluster health -o json").out())
                        .contains("log-corrupt", "orders/0 is damaged from offset 0 up to, but excluding, 1")
                        .contains("no other replica is in sync"));

        ok("topic trim orders -p 0 --to 1 --yes");

        patiently().untilAsserted(() -> assertThat(ok("cluster health -o json")).doesNotContain("log-corrupt"));
        assertThat(write("orders", 0, 1)).isEqualTo(40);
    }
}
