package io.tidemark.system.threebrokers;

import static io.tidemark.system.threebrokers.ThreeBrokersIT.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The runbook for a broker whose disk is lost, when it had the only copy in sync. */
final class NewDiskCommandsIT extends CommandsIT {
    @Test
    void shouldKeepWhatAReplicaOutOfSyncHas() throws Exception {
        // given ten records on both replicas, and five more on broker 3 alone
        ok("topic create orders --replica-assignment 3:2 -c min.insync.replicas=1");
        write("orders", 0, 10);
        brokers.stop(2);
        write("orders", 0, 5);
        brokers.stop(3);
        Path disk = brokers.logDirectory(3);
        Files.move(disk, disk.resolveSibling("lost-disk"));
        Files.createFile(Files.createDirectory(disk).resolve("new-log-directory"));

        // when
        brokers.start(2);
        awaitLive(1, 2);
        brokers.start(3);

        // then
        patiently().untilAsserted(() -> ok("cluster health"));
        assertThat(write("orders", 0, 1)).isEqualTo(10);
    }
}
