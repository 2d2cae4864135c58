package io.tidemark.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ClosedConnectionsTest {
    private static final CommandFailure FAILURE = new CommandFailure(ExitCode.TIMED_OUT, "cannot list topics", "wait");

    @Test
    void shouldNameABrokerThatClosesNewConnections() throws IOException {
        try (ServerSocket full = listen()) {
            // given
            CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> closeNext(full));

            // when
            CommandFailure failure = ClosedConnections.addTo(FAILURE, List.of(address(full)));

            // then
            closed.join();
            assertThat(failure)
                    .hasMessageStartingWith("cannot list topics; broker " + address(full))
                    .hasMessageEndingWith("limit of connections");
            assertThat(failure.exitCode()).isEqualTo(ExitCode.TIMED_OUT);
        }
    }

    @Test
    void shouldAddNothingForABrokerThatIsSilent() throws IOException {
        try (ServerSocket silent = listen()) {
            assertThat(ClosedConnections.addTo(FAILURE, List.of(address(silent))))
                    .isSameAs(FAILURE);
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
    }

    private static Endpoint address(ServerSocket listener) {
        return new Endpoint("127.0.0.1", listener.getLocalPort());
    }

    private static void closeNext(ServerSocket listener) {
        try {
            listener.accept().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
