package io.tidemark.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.tidemark.client.net.Wire;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.wire.v1.PlainServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers with the settings of Kafka's authorizer, seen through the plain API, which one broker passes on to the other. */
final class KafkaAclModelIT {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @Test
    void shouldEnforceFullNamesHostsAndOpenResources(@TempDir Path directory) throws Exception {
        try (SecuredBrokers cluster = new SecuredBrokers(
                directory,
                Map.of(
                        "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                        "allow.everyone.if.no.acl.found", "true",
                        "super.users", "User:CN=admin",
                        "ssl.principal.mapping.rules", "RULE:^CN=upstart$/broker-1/,RULE:^CN=(admin|app)$/$0/"))) {
            await().atMost(PATIENCE)
                    .until(() ->
                            cluster.admin.describeCluster().join().brokers().size() == 2);
            for (String topic : List.of("open", "here", "elsewhere")) {
                cluster.admin
                        .createTopic(new Wire.TopicCreation(topic, 1, 2, new TreeMap<>()))
                        .join();
            }
            cluster.admin
                    .alterAcls(
                            new AclChange(
                                    List.of(write("here", "127.0.0.1"), write("elsewhere", "192.0.2.0/24")), List.of()),
                            Wire.Effect.APPLIED)
                    .join();

            for (int id = 1; id <= 2; id++) {
                ManagedChannel app = cluster.channel(cluster.clients(id), cluster.as("app"));
                awaitOutcome(
                        app, "elsewhere", "no ACL allows principal CN=app WRITE on topic elsewhere from 127.0.0.1");
                awaitOutcome(app, "here", "OK");
                awaitOutcome(app, "open", "OK");
            }
            awaitOutcome(cluster.channel(cluster.clients(1), cluster.as("upstart")), "open", "reserved for a broker");
            awaitOutcome(cluster.channel(cluster.clients(1), cluster.as("other")), "open", "no rule");

            // Damaged ACLs are not the same as none.
            cluster.overwrite(ZkPaths.ACLS, "{");
            awaitOutcome(cluster.channel(cluster.clients(1), cluster.as("app")), "open", "PERMISSION_DENIED");
        }
    }

    private static Acl write(String topic, String host) {
        return new Acl(Acl.Permission.ALLOW, "CN=app", Access.toTopic(Operation.WRITE, topic), true, host);
    }

    private static void awaitOutcome(ManagedChannel channel, String topic, String expected) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(EveryRpc.outcome(
                                channel, PlainServiceGrpc.getPublishMethod(), "topic: '" + topic + "'"))
                        .contains(expected));
    }
}
