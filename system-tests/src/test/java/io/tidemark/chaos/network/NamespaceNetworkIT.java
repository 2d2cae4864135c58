package io.tidemark.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.machine.UndoJournal;
import io.tidemark.chaos.model.Host;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs root. The hosts send datagrams to a closed port, which the receiving kernel counts. */
@Tag("netns")
final class NamespaceNetworkIT {
    private static final Host ONE = new Host(Host.Role.BROKER, 1);
    private static final Host TWO = new Host(Host.Role.BROKER, 2);
    private static final Host THIRD = new Host(Host.Role.ZOOKEEPER, 1);
    private static final int DATAGRAMS = 400;

    private UndoJournal journal;
    private Network network;

    @BeforeEach
    void open(@TempDir Path directory) {
        journal = new UndoJournal(directory.resolve("undo"));
        network = new NamespaceNetwork(journal, 1);
        await().until(() -> arriving(ONE, TWO) == DATAGRAMS && arriving(THIRD, TWO) == DATAGRAMS);
    }

    @AfterEach
    void close() {
        network.close();
        journal.close();
    }

    @Test
    void shouldCutOneDirectionOfOneLink() {
        network.cut(ONE, TWO);

        assertThat(arriving(ONE, TWO)).isZero();
        assertThat(arriving(TWO, ONE)).isEqualTo(DATAGRAMS);
        assertThat(arriving(THIRD, TWO)).isEqualTo(DATAGRAMS);
        network.heal(ONE, TWO);
        assertThat(arriving(ONE, TWO)).isEqualTo(DATAGRAMS);
    }

    @Test
    void shouldLoseAndSlowPacketsUntilHealed() {
        network.degrade(ONE, TWO, Duration.ofMillis(1), Duration.ZERO, 0.5, 0);
        assertThat(arriving(ONE, TWO)).isBetween(140L, 260L);
        network.heal(ONE, TWO);

        network.degrade(ONE, TWO, Duration.ZERO, Duration.ZERO, 0, 200);
        assertThat(arriving(ONE, TWO)).isBetween(1L, 100L);
        network.heal(ONE, TWO);
        assertThat(arriving(ONE, TWO)).isEqualTo(DATAGRAMS);
    }

    @Test
    void shouldBeUndoneByTheJournalAlone() {
        String own = "tmc" + ProcessHandle.current().pid() + "-";
        network.cut(ONE, TWO);
        assertThat(Shell.run("ip netns list")).contains(own);
        assertThat(Shell.run("nft list tables")).doesNotContain("chaos");

        journal.close();

        assertThat(Shell.run("ip netns list; ip link")).doesNotContain(own);
    }

    private long arriving(Host from, Host to) {
        String address = network.listenAddress(to).getHostString();
        long before = received(to);
        on(from, "bash -c 'for i in {1.." + DATAGRAMS + "}; do echo >/dev/udp/" + address + "/9; done'");
        return received(to) - before;
    }

    private long received(Host host) {
        return Long.parseLong(on(host, "awk '/^Udp: [0-9]/ { print $3 }' /proc/net/snmp"));
    }

    private String on(Host host, String command) {
        return Shell.run(String.join(" ", network.commandPrefix(host)) + " " + command);
    }
}
