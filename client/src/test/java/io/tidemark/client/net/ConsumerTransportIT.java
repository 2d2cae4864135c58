package io.tidemark.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import io.grpc.stub.StreamObserver;
import io.tidemark.model.Endpoint;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.FetchServiceGrpc;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A consumer's transport over real connections: its large frames and reused buffers. */
final class ConsumerTransportIT {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    private final GrpcTransport transport =
            GrpcTransport.forConsumer(GrpcTransport.Settings.DEFAULT, Optional.empty(), "");

    /** Responds with as many bytes as a fetch allows. */
    private static final class Fetches extends FetchServiceGrpc.FetchServiceImplBase {
        @Override
        public StreamObserver<FetchRequest> fetch(StreamObserver<FetchResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(FetchRequest request) {
                    responses.onNext(FetchResponse.newBuilder()
                            .setCorrelationId(request.getCorrelationId())
                            .addResults(FetchPartitionResult.newBuilder()
                                    .setTopic("orders")
                                    .setBatches(ByteString.copyFrom(content(request.getMaxBytes()))))
                            .build());
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    /** Different for each size. */
    private static byte[] content(int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        new Random(sizeBytes).nextBytes(bytes);
        return bytes;
    }

    @AfterEach
    void close() {
        transport.close();
    }

    // Fails if: a buffer is reused while a frame or a response still refers to it
    @Test
    void shouldKeepResponsesIntactWhileLaterOnesArrive() throws Exception {
        long seed = Long.getLong("tidemark.seed", 1);
        System.out.println("seed " + seed);
        int[] sizes = new Random(seed).ints(24, 1, 2 << 20).toArray();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .directExecutor()
                .addService(new Fetches())
                .build()
                .start();
        BrokerConnection connection = transport.connect(new Endpoint("127.0.0.1", server.getPort()));
        try {
            List<FetchLane> lanes = List.of(connection.openFetches(), connection.openFetches());
            List<CompletableFuture<Reply<List<Wire.FetchResult>>>> replies = new ArrayList<>();
            for (int i = 0; i < sizes.length; i++) {
                replies.add(new CompletableFuture<>());
                lanes.get(i % 2).fetch(new Wire.FetchCall(0, 1, sizes[i], List.of()), replies.get(i)::complete);
            }
            CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);

            for (int i = 0; i < sizes.length; i++) {
                assertThat(replies.get(i).join().orNull().get(0).batches())
                        .isEqualTo(ByteBuffer.wrap(content(sizes[i])));
            }
        } finally {
            connection.close();
            server.shutdownNow();
        }
    }

    // Fails if: LargeFrames does not find gRPC's HTTP/2 handler
    @Test
    void shouldAllowLargeFrames() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout(20_000);
            BrokerConnection connection = transport.connect(new Endpoint("127.0.0.1", server.getLocalPort()));
            connection.openFetches().fetch(new Wire.FetchCall(0, 1, 1, List.of()), reply -> {});
            try (Socket socket = server.accept()) {
                socket.setSoTimeout(20_000);
                socket.getOutputStream().write(new byte[] {0, 0, 0, Http2FrameTypes.SETTINGS, 0, 0, 0, 0, 0});
                DataInputStream frames = new DataInputStream(socket.getInputStream());
                frames.skipNBytes(PREFACE.length());

                assertThat(maxFrameSize(frames)).isEqualTo(LargeFrames.MAX_FRAME_BYTES);
            } finally {
                connection.close();
            }
        }
    }

    /** Reads frames up to the first that has this setting. */
    private static int maxFrameSize(DataInputStream frames) throws IOException {
        while (true) {
            int lengthAndType = frames.readInt();
            frames.skipNBytes(Http2CodecUtil.FRAME_HEADER_LENGTH - Integer.BYTES);
            ByteBuffer payload = ByteBuffer.wrap(frames.readNBytes(lengthAndType >>> 8));
            while ((byte) lengthAndType == Http2FrameTypes.SETTINGS && payload.hasRemaining()) {
                char setting = payload.getChar();
                int value = payload.getInt();
                if (setting == Http2CodecUtil.SETTINGS_MAX_FRAME_SIZE) {
                    return value;
                }
            }
        }
    }
}
