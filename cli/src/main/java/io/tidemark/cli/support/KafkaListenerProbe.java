package io.tidemark.cli.support;

import io.tidemark.model.Endpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;

/** A Kafka listener closes a gRPC connection without a reason, and a broker with Kafka's settings has one at the default address. */
final class KafkaListenerProbe {
    private static final int TIMEOUT_MS = 500;
    private static final byte CORRELATION_ID = 77;

    /** Size, API key 18, version 0, correlation id, no client id. */
    private static final byte[] API_VERSIONS = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, CORRELATION_ID, -1, -1};

    private KafkaListenerProbe() {}

    /** The failure to report, if the address serves Kafka's protocol without TLS. */
    static Optional<CommandFailure> find(String what, Endpoint address) {
        if (!respondsToApiVersions(address)) {
            return Optional.empty();
        }
        return Optional.of(
                new CommandFailure(
                        ExitCode.CANNOT_CONNECT,
                        what + ": " + address + " is a listener for Kafka's clients, and this command uses gRPC",
                        "give -b the broker's client:// address; with listeners=PLAINTEXT://HOST:PORT, that is HOST at PORT + 1000"));
    }

    private static boolean respondsToApiVersions(Endpoint address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            try {
                // A gRPC listener sends first, and would log the request as a client's mistake.
                var _ = in.read();
                return false;
            } catch (SocketTimeoutException silent) {
                socket.getOutputStream().write(API_VERSIONS);
                return in.readInt() > 0 && in.readInt() == CORRELATION_ID;
            }
        } catch (IOException e) {
            return false;
        }
    }
}
