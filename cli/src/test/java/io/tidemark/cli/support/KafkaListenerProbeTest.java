package io.tidemark.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Tidemark;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class KafkaListenerProbeTest {
    @Test
    void shouldSayThatTheAddressIsForKafkasClients() throws IOException {
        try (ServerSocket kafka = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
            new Thread(() -> serveApiVersions(kafka)).start();
            String address = "127.0.0.1:" + kafka.getLocalPort();
            StringWriter err = new StringWriter();

            int code = Tidemark.commandLine("topic")
                    .setErr(new PrintWriter(err))
                    .execute("topic", "list", "--profile", "none", "--timeout", "1", "-b", address);

            assertThat(err.toString()).contains(address + " is a listener for Kafka's clients", "PORT + 1000");
            assertThat(code).isEqualTo(ExitCode.CANNOT_CONNECT);
        }
    }

    /** Closes every connection that sends anything else. */
    private static void serveApiVersions(ServerSocket listener) {
        while (!listener.isClosed()) {
            try (Socket socket = listener.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                if (in.readInt() == 10 && in.readShort() == 18 && in.readShort() == 0) {
                    ByteBuffer response = ByteBuffer.allocate(14).putInt(10).putInt(in.readInt());
                    in.readShort();
                    socket.getOutputStream().write(response.array());
                }
            } catch (IOException e) {
                // The client or the test has closed its end.
            }
        }
    }
}
