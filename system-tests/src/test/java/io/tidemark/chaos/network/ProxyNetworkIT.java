package io.tidemark.chaos.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.chaos.model.Connections;
import io.tidemark.chaos.model.Host;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ProxyNetworkIT {
    private static final Host ONE = new Host(Host.Role.BROKER, 1);
    private static final Host TWO = new Host(Host.Role.BROKER, 2);
    private static final int PATIENCE_MS = 20_000;

    private final Network network = new ProxyNetwork(1);
    private final InetSocketAddress listener = network.listenAddress(TWO);
    private final InetSocketAddress route = network.route(ONE, listener);
    private ServerSocket server;
    private Socket near;
    private Socket far;

    @BeforeEach
    void connect() throws IOException {
        server = new ServerSocket(listener.getPort(), 50, listener.getAddress());
        near = await().pollDelay(Duration.ZERO).ignoreExceptions().until(this::dial, Socket::isConnected);
        near.getOutputStream().write(0);
        far = server.accept();
        // The proxy's probes say nothing.
        while (read(far) < 0) {
            far.close();
            far = server.accept();
        }
    }

    @AfterEach
    void close() throws IOException {
        network.close();
        near.close();
        die();
    }

    @Test
    void shouldCountAConnectionOnceByTheFirstByteOfItsCaller() throws IOException {
        near.getOutputStream().write(22);
        far.getOutputStream().write(22);
        assertThat(read(far)).isEqualTo(read(near));

        assertThat(network.connections()).isEqualTo(new Connections(0, 1));
    }

    @Test
    void shouldCutOneDirectionAndDeliverAfterTheHeal() throws IOException {
        network.cut(ONE, TWO);
        near.getOutputStream().write(1);
        far.getOutputStream().write(2);

        assertThat(read(near)).isEqualTo(2);
        assertSilent(far);
        network.heal(ONE, TWO);
        assertThat(read(far)).isEqualTo(1);
    }

    @Test
    void shouldRefuseByTheTimeADeathIsSeenAndAcceptAfterARestart() throws IOException {
        die();

        assertThat(read(near)).isEqualTo(-1);
        assertThatThrownBy(this::dial).isInstanceOf(ConnectException.class);
        near.close();
        connect();
    }

    @Test
    void shouldHideADeathBehindACut() throws IOException {
        network.cut(TWO, ONE);
        die();
        network.running(TWO, false);

        assertSilent(near);
        try (Socket another = dial()) {
            assertSilent(another);
        }
        network.heal(TWO, ONE);
        assertThat(read(near)).isEqualTo(-1);
        assertThatThrownBy(this::dial).isInstanceOf(ConnectException.class);
    }

    @Test
    void shouldKeepAllBytesInOrderOnABadLink() throws IOException {
        byte[] sent = new byte[200_000];
        new Random(1).nextBytes(sent);
        network.degrade(ONE, TWO, Duration.ofMillis(100), Duration.ofMillis(50), 0.1, 1_000_000);

        long beganNs = System.nanoTime();
        near.getOutputStream().write(sent);
        near.close();

        assertThat(far.getInputStream().readAllBytes()).isEqualTo(sent);
        assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isGreaterThan(Duration.ofMillis(299));
    }

    // Fails if: a connection queues a whole message on a thin link, which here would take 50 s
    @Test
    void shouldShareAThinLinkBetweenALargeMessageAndAnotherConnection() throws IOException {
        network.degrade(ONE, TWO, Duration.ZERO, Duration.ZERO, 0, 2_000);
        // A read that began before the fault takes a packet of any size.
        near.getOutputStream().write(0);
        assertThat(read(far)).isZero();
        near.getOutputStream().write(new byte[100_000]);
        assertThat(read(far)).isZero();

        try (Socket another = dial();
                Socket accepted = server.accept()) {
            another.getOutputStream().write(7);

            assertThat(read(accepted)).isEqualTo(7);
        }
    }

    @Test
    void shouldMakeTheSenderWaitInsteadOfBufferingWithoutBound() throws IOException {
        network.degrade(ONE, TWO, Duration.ofHours(1), Duration.ZERO, 0, 0);
        SocketChannel sender = near.getChannel();
        sender.configureBlocking(false);
        ByteBuffer bytes = ByteBuffer.allocateDirect(4 << 20);

        await().pollInterval(Duration.ofMillis(10))
                .during(Duration.ofMillis(300))
                .until(() -> sender.write(bytes.clear()) == 0);
    }

    @Test
    void shouldEndConnectionsAndFreePortsWhenClosed() throws IOException {
        network.close();

        assertThat(read(near)).isEqualTo(-1);
        assertThat(read(far)).isEqualTo(-1);
        assertThatThrownBy(this::dial).isInstanceOf(ConnectException.class);
    }

    private void die() throws IOException {
        server.close();
        far.close();
    }

    private Socket dial() throws IOException {
        return SocketChannel.open(route).socket();
    }

    private static int read(Socket socket) throws IOException {
        socket.setSoTimeout(PATIENCE_MS);
        return socket.getInputStream().read();
    }

    private static void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(150);
        assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
    }
}
