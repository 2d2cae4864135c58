package io.tidemark.kafkatests.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.kafkatests.KafkaCluster;
import io.tidemark.kafkatests.Patience;
import io.tidemark.kafkatests.TidemarkCluster;
import io.tidemark.kafkatests.mirror.Operator;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kerberos beside a real Kafka: as the source of a link, and as the measure of speed. */
@Tag("slow")
@Timeout(900)
final class KerberosPeerIT {
    private static final String SERVICE = "kafka/localhost";
    private static final Duration LIFETIME = Duration.ofSeconds(15);
    private static final int CLIENTS = Integer.getInteger("tidemark.kerberos.clients", 500);
    private static final int WARM_UPS = 3;
    private static final int ROUNDS = 7;

    @TempDir
    private Path directory;

    private KafkaCluster kafka(Kdc kdc, Path keytab, int maxSessionMs, int compilerLevel) {
        return new KafkaCluster(
                directory,
                1,
                KafkaCluster.Kind.NEWEST_WITH_SCRAM,
                Map.of(
                        "sasl.enabled.mechanisms", "GSSAPI",
                        "sasl.kerberos.service.name", "kafka",
                        "listener.name.sasl_plaintext.gssapi.sasl.jaas.config",
                                Kdc.jaas(SERVICE, keytab).replace(";", " isInitiator=false;"),
                        "connections.max.reauth.ms", Integer.toString(maxSessionMs),
                        // With the default of 50, a burst would measure how TCP repeats a SYN.
                        "socket.listen.backlog.size", "1024",
                        "super.users", "User:ANONYMOUS;User:mirror"),
                List.of("-D" + Kdc.CONF_PROPERTY + "=" + kdc.conf(), "-XX:TieredStopAtLevel=" + compilerLevel));
    }

    /** Kafka ends each session after three seconds, so the link needs a valid ticket all the time. */
    @Test
    void shouldCopyFromKafkaThroughThreeTicketLifetimes() throws Exception {
        try (Kdc kdc = new Kdc(directory)) {
            kdc.configure(LIFETIME, Duration.ofSeconds(10));
            Path keytab = kdc.create("mirror.keytab", "mirror");
            assertThat(Kdc.logIn("mirror", keytab).getPrivateCredentials(KerberosTicket.class))
                    .singleElement()
                    .satisfies(ticket -> assertThat(ticket.getEndTime())
                            .isBefore(Instant.now().plus(LIFETIME).plusSeconds(1)));
            try (KafkaCluster kafka = kafka(kdc, kdc.createBroker(), 3_000, 1);
                    Admin source = kafka.admin();
                    var tidemark = io.tidemark.testkit.TidemarkCluster.builder()
                            .set("mirror.sources.dir", directory.toString())
                            .start()) {
                source.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                        .all()
                        .get();
                Operator.writeSource(directory, "old", Kdc.client(kafka.scramBootstrap(), "mirror", keytab));
                Operator.at(tidemark.bootstrap())
                        .run("mirror create old --topics orders")
                        .succeeded();
                copy(kafka.bootstrap(), tidemark.kafkaBootstrap());
            }
        }
    }

    private static void copy(String from, String to) throws Exception {
        TopicPartition partition = new TopicPartition("orders", 0);
        try (var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", from),
                        new StringSerializer(),
                        new StringSerializer());
                Admin here = Admin.create(Map.<String, Object>of("bootstrap.servers", to))) {
            Patience.until(
                    "the mirror exists", () -> here.listTopics().names().get().contains("orders"));
            long endNs = System.nanoTime() + 3 * LIFETIME.toNanos();
            while (System.nanoTime() - endNs < 0) {
                long offset = producer.send(new ProducerRecord<>("orders", "order"))
                        .get()
                        .offset();
                await("the copy of offset " + offset)
                        .pollInterval(Duration.ofMillis(500))
                        .atMost(LIFETIME)
                        .until(() -> here.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                        .partitionResult(partition)
                                        .get()
                                        .offset()
                                == offset + 1);
            }
        }
    }

    /** Each broker is a process with both compilers, and they take turns. It needs a quiet machine. */
    @Test
    void shouldLogInManyClientsAtOnceNoSlowerThanKafka() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try (Kdc kdc = new Kdc(directory)) {
            Path keytab = kdc.createBroker();
            Subject app = Kdc.logIn("app", kdc.create("app.keytab", "app"));
            Map<String, String> settings = Map.of(
                    "kafka.security.protocol", "SASL_PLAINTEXT",
                    "sasl.enabled.mechanisms", "GSSAPI",
                    "sasl.kerberos.keytab.file", keytab.toString(),
                    "sasl.kerberos.principal.to.local.rules", "RULE:[1:$1]");
            try (KafkaCluster kafka = kafka(kdc, keytab, 0, 4);
                    TidemarkCluster tidemark = new TidemarkCluster(directory.resolve("tidemark"), 1, settings)) {
                RawLogin.logIn(tidemark.bootstrap(), app, SERVICE);
                List<Long> ours = new ArrayList<>();
                List<Long> kafkas = new ArrayList<>();
                for (int round = 0; round < WARM_UPS + ROUNDS; round++) {
                    ours.add(burstMs(tidemark.bootstrap(), app, threads));
                    kafkas.add(burstMs(kafka.scramBootstrap(), app, threads));
                }
                System.out.printf("%d logins at once, in ms: Tidemark %s, Kafka %s%n", CLIENTS, ours, kafkas);
                assertThat(median(ours)).isLessThanOrEqualTo(median(kafkas));
            }
        } finally {
            threads.shutdown();
        }
    }

    private static long burstMs(String address, Subject app, ExecutorService threads) throws Exception {
        CyclicBarrier start = new CyclicBarrier(CLIENTS);
        Callable<Boolean> client = () -> {
            start.await();
            RawLogin.logIn(address, app, SERVICE);
            return true;
        };
        long startNs = System.nanoTime();
        for (Future<Boolean> login : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
            assertThat(login.get()).isTrue();
        }
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    private static long median(List<Long> rounds) {
        return rounds.stream().skip(WARM_UPS).sorted().toList().get(ROUNDS / 2);
    }
}
