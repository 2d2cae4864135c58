package io.tidemark.mirror.net;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.RequestHeader;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.ApiVersion;
import io.tidemark.kafka.wire.messages.Apis;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** A listener on loopback whose every byte the test's thread writes. */
final class FakeBroker implements AutoCloseable {
    private static final int PATIENCE_MS = 30_000;

    private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));

    /** One connection. */
    record Peer(Socket socket) implements AutoCloseable {
        RequestHeader read() throws IOException {
            return RequestHeader.read(readFrame());
        }

        ByteBuffer readFrame() throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return ByteBuffer.wrap(in.readNBytes(in.readInt()));
        }

        /** Reads a request, and returns the frame that would respond to it. */
        <R> byte[] prepare(Api<?, R> api, R response) throws IOException {
            RequestHeader header = read();
            if (header.apiKey() != api.key()) {
                throw new AssertionError("expected " + api + ", not " + header);
            }
            return join(api.writeResponse(header.correlationId(), header.apiVersion(), response));
        }

        <R> void respond(Api<?, R> api, R response) throws IOException {
            write(prepare(api, response));
        }

        void negotiate() throws IOException {
            respond(
                    ApiVersionsMessages.API,
                    ApiVersionsMessages.Response.of(
                            KafkaError.NONE,
                            Apis.ALL.stream().map(ApiVersion::of).toList()));
        }

        void write(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    FakeBroker() throws IOException {
        listener.setSoTimeout(PATIENCE_MS);
    }

    static byte[] join(List<ByteBuffer> pieces) {
        ByteBuffer whole = ByteBuffer.allocate(
                pieces.stream().mapToInt(ByteBuffer::remaining).sum());
        pieces.forEach(whole::put);
        return whole.array();
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    Peer accept() throws IOException {
        Socket socket = listener.accept();
        socket.setSoTimeout(PATIENCE_MS);
        socket.setTcpNoDelay(true);
        return new Peer(socket);
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
