package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.tidemark.server.Ending;
import io.tidemark.wire.v1.ErrorCode;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.PublishResponse;
import io.tidemark.wire.v1.PublishStreamResponse;
import io.tidemark.wire.v1.SubscribeRequest;
import io.tidemark.wire.v1.SubscribeResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlainStopIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void shouldEndEveryWaitingCallAsRetriableWhenTheBrokerStops(@TempDir Path directory) throws Exception {
        try (ThreeBrokers cluster = new ThreeBrokers(directory)) {
            await().atMost(PATIENCE).until(() -> cluster.createTopic("t", 1) == ErrorCode.ERROR_CODE_NONE);
            cluster.stop(2);
            cluster.stop(3);
            await().atMost(PATIENCE).until(() -> cluster.partition("t", 0).getIsrCount() == 1);
            ManagedChannel channel = NettyChannelBuilder.forTarget(
                            cluster.channel(1).authority())
                    .usePlaintext()
                    .proxyDetector(address -> null)
                    .build();
            try {
                checkStop(cluster, channel);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** The topic is below its min ISR, so the broker retries each record for longer than a stop waits. */
    private static void checkStop(ThreeBrokers cluster, ManagedChannel channel) throws Exception {
        Ending<PublishResponse> unary = new Ending<>();
        Ending<PublishStreamResponse> stream = new Ending<>();
        Ending<SubscribeResponse> subscriber = new Ending<>();
        PublishRequest record = PublishRequest.newBuilder().setTopic("t").build();
        SubscribeRequest.Builder subscription = SubscribeRequest.newBuilder();
        subscription.getStartBuilder().setTopic("t").getFromBuilder().setOffset(0);
        roundTrip(channel);
        PlainServiceGrpc.newStub(channel).publish(record, unary);
        PlainServiceGrpc.newStub(channel).publishStream(stream).onNext(record);
        PlainServiceGrpc.newStub(channel).subscribe(subscriber).onNext(subscription.build());
        roundTrip(channel);

        cluster.stop(1);

        // An attempt may be on its way at that moment.
        String[] retriable = {"UNAVAILABLE BROKER_SHUTTING_DOWN retry", "UNAVAILABLE NOT_LEADER_OR_FOLLOWER unknown"};
        assertThat(unary.await()).isIn((Object[]) retriable);
        assertThat(stream.await()).isIn((Object[]) retriable);
        assertThat(subscriber.await()).isEqualTo("UNAVAILABLE BROKER_SHUTTING_DOWN");
    }

    private static void roundTrip(ManagedChannel channel) {
        var unused = MetadataServiceGrpc.newBlockingStub(channel).metadata(MetadataRequest.getDefaultInstance());
    }
}
