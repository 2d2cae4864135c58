package io.tidemark.cli.start;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.tidemark.model.Endpoint;
import io.tidemark.wire.v1.BrokerNode;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.ListGroupsRequest;
import io.tidemark.wire.v1.ListGroupsResponse;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataResponse;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.PartitionMetadata;
import io.tidemark.wire.v1.TopicMetadata;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Serves the metadata of a cluster with one broker, one topic and no groups on a loopback port. */
final class StubBroker implements Closeable {
    static final String TOPIC = "orders";

    private final Server server;

    /** Starts listening on a free port. */
    StubBroker() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(new MetadataServiceGrpc.MetadataServiceImplBase() {
                    @Override
                    public void metadata(MetadataRequest request, StreamObserver<MetadataResponse> response) {
                        response.onNext(cluster(address()));
                        response.onCompleted();
                    }
                })
                .addService(new GroupServiceGrpc.GroupServiceImplBase() {
                    @Override
                    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> response) {
                        response.onNext(ListGroupsResponse.getDefaultInstance());
                        response.onCompleted();
                    }
                })
                .build();
        server.start();
    }

    Endpoint address() {
        return new Endpoint(InetAddress.getLoopbackAddress().getHostAddress(), server.getPort());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static MetadataResponse cluster(Endpoint address) {
        BrokerNode.Builder broker = BrokerNode.newBuilder().setId(1);
        broker.getClientBuilder().setHost(address.host()).setPort(address.port());
        PartitionMetadata.Builder partition = PartitionMetadata.newBuilder()
                .setLeader(1)
                .setLeaderEpoch(1)
                .setPartitionEpoch(1)
                .addReplicas(1)
                .addIsr(1)
                .setMinIsr(1);
        return MetadataResponse.newBuilder()
                .setClusterId("training")
                .setControllerId(1)
                .setControllerEpoch(1)
                .setAnsweredBy(1)
                .addBrokers(broker)
                .addTopics(TopicMetadata.newBuilder()
                        .setName(TOPIC)
                        .setTopicId("0".repeat(32))
                        .addPartitions(partition))
                .build();
    }
}
