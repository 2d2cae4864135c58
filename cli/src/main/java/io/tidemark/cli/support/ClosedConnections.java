package io.tidemark.cli.support;

import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/** A broker at its limit of connections closes a new one before it can say why. This finds out afterwards whether one does. */
final class ClosedConnections {
    private static final int PATIENCE_MS = 500;
    private static final int MAX_PROBES = 3;

    private ClosedConnections() {}

    /** The failure, with the first of these brokers that closes new connections. */
    static CommandFailure addTo(CommandFailure failure, List<Endpoint> brokers) {
        return brokers.stream()
                .limit(MAX_PROBES)
                .filter(ClosedConnections::closesAtOnce)
                .findFirst()
                .map(broker -> new CommandFailure(
                        failure.exitCode(),
                        failure.getMessage() + "; broker " + broker
                                + " closes new connections at once, and may be at its limit of connections",
                        failure.next()))
                .orElse(failure);
    }

    private static boolean closesAtOnce(Endpoint broker) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(broker.host(), broker.port()), PATIENCE_MS);
            socket.setSoTimeout(PATIENCE_MS);
            return socket.getInputStream().read() < 0;
        } catch (IOException e) {
            return false;
        }
    }
}
