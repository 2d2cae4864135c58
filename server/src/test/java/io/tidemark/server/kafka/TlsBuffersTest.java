package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.certificates.TestAuthority;
import io.tidemark.client.tls.Credentials;
import io.tidemark.client.tls.TlsContext;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.model.TlsFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the buffers that TLS takes. Each costs two turns at the lock of Netty's pool, and a pass through the pipeline. */
final class TlsBuffersTest {
    private static Credentials broker;

    private final EmbeddedChannel server = new EmbeddedChannel();
    private final EmbeddedChannel client = new EmbeddedChannel();

    @BeforeAll
    static void issueCertificate(@TempDir Path directory) throws IOException {
        TestAuthority authority = TestAuthority.in(directory);
        broker = Credentials.read(TlsFiles.of(authority.ca(), authority.broker(1)));
    }

    @BeforeEach
    void shakeHands() {
        KafkaChannelHandler.install(
                server, new ListenerRig().context(List.of()), KafkaSecurity.anonymous(Optional.of(() -> broker)));
        server.pipeline().remove(KafkaChannelHandler.class);
        client.pipeline()
                .addLast(
                        TlsContext.toBroker(() -> broker, Optional.empty()).newHandler(client.alloc(), "127.0.0.1", 1));
        for (int trip = 0; trip < 3; trip++) {
            server.writeInbound(joined(client.outboundMessages()));
            client.writeInbound(joined(server.outboundMessages()));
        }
        // The session tickets go out with the first response.
        respond(1);
        client.writeInbound(joined(server.outboundMessages()));
        client.releaseInbound();
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    private static ByteBuf joined(Queue<Object> buffers) {
        ByteBuf all = Unpooled.buffer();
        while (buffers.poll() instanceof ByteBuf next) {
            all.writeBytes(next);
            next.release();
        }
        return all;
    }

    private static ByteBuffer content(int sizeBytes) {
        ByteBuffer bytes = ByteBuffer.allocateDirect(sizeBytes);
        for (int i = 0; i < sizeBytes; i++) {
            bytes.put(i, (byte) (i % 251));
        }
        return bytes;
    }

    private void respond(int sizeBytes) {
        new ChannelTransport(server, sent -> {}, sent -> {}).write(List.of(content(sizeBytes)), ReadLease.NONE);
        server.runPendingTasks();
    }

    @Test
    void shouldEncryptEachPieceOfAResponseIntoOneBuffer() {
        respond(1 << 20);

        assertThat(server.outboundMessages().stream()
                        .filter(written -> ((ByteBuf) written).isReadable())
                        .count())
                .isEqualTo(8);
        client.writeInbound(joined(server.outboundMessages()));
        assertThat(joined(client.inboundMessages()).nioBuffer()).isEqualTo(content(1 << 20));
    }
}
