package io.tidemark.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.tidemark.client.net.Wire;
import io.tidemark.server.Received;
import io.tidemark.wire.v1.GroupSubscription;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.SubscribeGroupRequest;
import io.tidemark.wire.v1.SubscribeGroupResponse;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plain API with mutual TLS and ACLs, at and through a broker whose advertised client address refuses connections. */
final class PlainBehindNatIT {
    @Test
    void shouldServeThoseWhoMayAndNobodyElse(@TempDir Path directory) throws Exception {
        // Any broker may create the offsets topic, so all have its size.
        Map<String, String> settings = Map.of(
                "acl.enable", "true",
                "acl.super.users", "admin",
                "offsets.topic.num.partitions", "3",
                "transaction.state.log.num.partitions", "3");
        try (Socket unreachable = new Socket();
                SecuredBrokers cluster = new SecuredBrokers(directory, settings)) {
            unreachable.bind(new InetSocketAddress("127.0.0.1", 0));
            Map<String, String> hidden = new TreeMap<>(settings);
            hidden.put("advertised.listeners", "client://127.0.0.1:" + unreachable.getLocalPort());
            cluster.start(3, hidden);
            await().atMost(Duration.ofSeconds(30))
                    .until(() ->
                            cluster.admin.describeCluster().join().brokers().size() == 3);
            cluster.admin
                    .createTopic(new Wire.TopicCreation(
                            "nat", 0, 0, new TreeMap<>(), List.of(List.of(3)), Wire.Effect.APPLIED))
                    .join();

            for (int broker : List.of(1, 3)) {
                ManagedChannel admin = cluster.channel(cluster.clients(broker), cluster.as("admin"));
                ManagedChannel stranger = cluster.channel(cluster.clients(broker), cluster.as("stranger"));
                assertThat(publish(admin, "via-" + broker)).startsWith("OK");
                assertThat(subscribe(admin)).startsWith("OK").contains("via-" + broker);
                assertThat(publish(stranger, "refused")).startsWith("PERMISSION_DENIED");
                assertThat(subscribe(stranger)).startsWith("PERMISSION_DENIED");
            }
            // These groups are in different partitions of the offsets topic, so the hidden broker coordinates one.
            for (String group : List.of("a", "b", "c")) {
                assertThat(readInGroup(cluster.channel(cluster.clients(1), cluster.as("admin")), group))
                        .startsWith("OK");
            }
        }
    }

    private static String publish(ManagedChannel at, String value) throws Exception {
        return EveryRpc.outcome(at, PlainServiceGrpc.getPublishMethod(), "topic: 'nat' value: '" + value + "'");
    }

    private static String readInGroup(ManagedChannel at, String group) {
        Received<SubscribeGroupResponse> received = new Received<>();
        StreamObserver<SubscribeGroupRequest> requests =
                PlainServiceGrpc.newStub(at).subscribeGroup(received);
        requests.onNext(SubscribeGroupRequest.newBuilder()
                .setStart(GroupSubscription.newBuilder().setGroup(group).addTopics("nat"))
                .build());
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(received.messages().toString()).contains("via-1"));
        requests.onCompleted();
        received.awaitEnd();
        return received.failure() == null ? "OK" : received.failure().getMessage();
    }

    private static String subscribe(ManagedChannel at) throws Exception {
        return EveryRpc.outcome(
                at,
                PlainServiceGrpc.getSubscribeMethod(),
                "start { topic: 'nat' from { edge: EDGE_EARLIEST } stop_at_end: true }");
    }
}
