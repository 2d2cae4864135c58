package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.cli.dev.FreePorts;
import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.tls.Credentials;
import io.tidemark.files.LiveFiles;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.TlsFiles;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three broker processes and a ZooKeeper that speak nothing but mutual TLS, with ACLs, as an operator meets them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SecuredClusterIT {
    private static final String PASSWORD = "open-sesame";
    private static final Duration SESSION = Duration.ofSeconds(60);
    private static final String EXPIRY = "tidemark_tls_certificate_expiry_timestamp_seconds{certificate=\"broker\"";

    private final List<String> secrets = new ArrayList<>(List.of(PASSWORD, "PRIVATE KEY"));
    private final StringBuilder printed = new StringBuilder();
    private Path directory;
    private TestAuthority authority;
    private Path root;
    private Path digest;
    private String connect;
    private Process zooKeeper;
    private LocalCluster cluster;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        authority = TestAuthority.in(directory.resolve("tls"));
        root = secret(authority.client("admin"));
        digest = Files.writeString(directory.resolve("digest"), "tidemark:" + PASSWORD);
        startZooKeeper();
        for (int id = 1; id <= 3; id++) {
            secret(authority.broker(id));
        }
        String own = authority.directory() + "/broker-{id}.pem";
        Map<String, String> config = Map.of(
                "tls.cert.file",
                own,
                "tls.ca.file",
                authority.ca().toString(),
                "tls.reload.interval.ms",
                "100",
                "zookeeper.tls.cert.file",
                own,
                "zookeeper.digest.file",
                digest.toString(),
                "zookeeper.session.timeout.ms",
                Long.toString(SESSION.toMillis()),
                "acl.enable",
                "true",
                "transaction.state.log.num.partitions",
                "1",
                "transaction.state.log.replication.factor",
                "2",
                "acl.super.users",
                "admin");
        cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"), new LocalCluster.Plan(3, "256m", config, connect), line -> {});
        cluster.start();
        admin = Tidemark.admin(
                new Admin.Settings(cluster.bootstrapEndpoints(), SESSION),
                Optional.of(TlsFiles.of(authority.ca(), root)));
        assertThat(as(root, "topic create orders -p 1 -r 3")).startsWith("0 ");
    }

    private void startZooKeeper() throws IOException {
        int port = FreePorts.of(new SystemRandomness()).find(1).get(0);
        connect = "localhost:" + port + "/tidemark";
        Path config = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("zk"),
                        "maxSessionTimeout=" + SESSION.toMillis(),
                        "admin.enableServer=false",
                        "secureClientPortAddress=127.0.0.1",
                        "secureClientPort=" + port,
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "ssl.keyStore.location=" + authority.run(1, "zookeeper", "1", "localhost"),
                        "ssl.trustStore.location=" + authority.ca(),
                        "ssl.trustStore.type=PEM"));
        zooKeeper = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider",
                        "-cp",
                        System.getProperty("tidemark.home") + "/lib/*",
                        "org.apache.zookeeper.server.ZooKeeperServerMain",
                        config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("zookeeper.log").toFile())
                .start();
    }

    @AfterAll
    void stop() {
        zooKeeper.destroyForcibly().onExit().join();
        cluster.killAll();
        admin.close();
    }

    @AfterEach
    void findNoSecretInLogsMetricsOrOutput() throws IOException {
        for (Metadata.Broker broker : admin.describeCluster().join().brokers().values()) {
            try (InputStream in =
                    URI.create("http://" + broker.http() + "/metrics").toURL().openStream()) {
                printed.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        for (Path log : LiveFiles.named(directory, name -> name.matches("\\D.*\\.log"))) {
            printed.append(Files.readString(log));
        }
        assertThat(printed)
                .contains("broker 1 is started", "tidemark_security_refusals_total")
                .doesNotContain(secrets);
    }

    @Test
    void shouldTellAPersonPreciselyWhyTheyAreNotLetIn() throws IOException {
        Path foreign = secret(TestAuthority.in(directory.resolve("foreign")).client("admin"));
        Path expired = secret(authority.run(0, "client", "old"));
        String list = "topic list -b " + cluster.bootstrap();

        assertThat(run(list + " --timeout 1")).startsWith("5 ").contains("requires TLS", "--tls-ca");
        assertThat(run(list + " --tls-ca " + authority.ca())).startsWith("5 ").contains("none was presented");
        assertThat(as(foreign, "cluster health")).startsWith("5 ").contains("CN=admin is not signed by a trusted CA");
        assertThat(as(expired, "topic describe orders")).startsWith("5 ").contains("CN=old expired at");
        assertThat(as(root, "topic list --tls-key " + expired))
                .startsWith("1 ")
                .contains("belongs to another certificate");
        assertThat(as(root, "topic list --tls-key=" + Files.readString(root).replace(' ', '_')))
                .startsWith("64 ")
                .contains("not its content");
    }

    @Test
    void shouldBackUpAZooKeeperThatHasNoPlaintextPort() throws Exception {
        Path backups = Files.createDirectory(directory.resolve("backups"));
        Process backup = new ProcessBuilder(
                        System.getProperty("tidemark.home") + "/bin/tidemark-ensemble",
                        "backup",
                        directory.resolve("zoo.cfg").toString(),
                        backups.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(backup.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(backup.waitFor()).as(output).isZero();
        assertThat(backups.resolve("latest.tar.gz")).isNotEmptyFile();
    }

    @Test
    void shouldGrantTestAndRevokeFromTheCommandLine() throws IOException {
        Path app = secret(authority.client("app"));
        String right = " --principal app --operation write --topic orders";
        String produce = "produce orders --from-file " + Files.writeString(directory.resolve("records"), "hello\n");
        assertThat(as(root, "acl create --dry-run" + right)).contains("1 of 1 would be created");
        assertThat(as(app, produce)).startsWith("1 ").contains("no ACL allows principal app anything");

        assertThat(as(root, "acl create" + right)).startsWith("0 ");
        await().atMost(SESSION).untilAsserted(() -> assertThat(as(app, produce)).startsWith("0 "));
        assertThat(as(root, "acl list -o name")).isEqualTo("0 ALLOW app WRITE on topic orders");
        assertThat(as(root, "acl test" + right)).isEqualTo("0 allowed");
        assertThat(as(app, "consume orders -o start -e"))
                .startsWith("1 ")
                .contains("no ACL allows principal app READ on topic orders");
        assertThat(as(app, "topic describe other")).startsWith("1 ").contains("no access to topic other");
        assertThat(run("zk get /acls -z " + connect + tls(app))).contains("refuses access");
        assertThat(run("zk get /acls -z " + connect + tls(root) + " --digest-file " + digest))
                .contains("chunks");

        String onGroups = " --principal app --operation read --group billing*";
        assertThat(as(root, "acl create -o name" + onGroups)).contains("ALLOW app READ on group billing*");
        assertThat(as(root, "acl create -o name --principal app --operation write --transactional-id pay*"))
                .contains("ALLOW app WRITE on transactional id pay*");
        String fromHere = " --deny --host 127.0.0.0/8" + right;
        assertThat(as(root, "acl create -o name" + fromHere))
                .contains("DENY app WRITE on topic orders from 127.0.0.0/8");
        await().atMost(SESSION).untilAsserted(() -> assertThat(as(app, produce)).startsWith("1 "));
        await().atMost(SESSION)
                .untilAsserted(() -> assertThat(as(root, "acl test --host 127.0.0.1" + right))
                        .startsWith("2 denied"));
        assertThat(as(root, "acl test --host ::1" + right)).isEqualTo("0 allowed");
        assertThat(as(root, "acl create --host app.example.net" + right)).contains("a host is");
        assertThat(as(root, "acl delete --yes" + fromHere)).startsWith("0 ");
        assertThat(as(root, "acl delete" + right)).startsWith("4 ");
        assertThat(as(root, "acl delete --yes" + right)).startsWith("0 ");
        assertThat(as(root, "acl delete --yes" + right)).startsWith("2 ");
        await().atMost(SESSION)
                .untilAsserted(() -> assertThat(as(root, "acl test" + right)).startsWith("2 denied"));
    }

    @Test
    void shouldNotTakeAHiddenTransactionForAHangingOne() throws IOException {
        Path operator = secret(authority.client("operator"));
        List<Acl> acls = List.of(
                new Acl(Acl.Permission.ALLOW, "operator", Access.toCluster(Access.Operation.ALTER)),
                new Acl(Acl.Permission.ALLOW, "operator", Access.toTopic(Access.Operation.READ, "orders")));
        admin.alterAcls(new AclChange(acls, List.of()), Wire.Effect.APPLIED).join();
        try (Producer producer = Tidemark.producer(
                ProducerConfig.of(cluster.bootstrapEndpoints()).withTransactions("hidden", Duration.ofMinutes(5)),
                Optional.of(TlsFiles.of(authority.ca(), root)))) {
            producer.initTransactions();
            producer.beginTransaction();
            long offset = producer.send(ProducerRecord.of("orders", null, null))
                    .join()
                    .offset();

            await().atMost(SESSION)
                    .untilAsserted(() -> assertThat(as(operator, "txn abort -y -p orders/0 --first-offset " + offset))
                            .startsWith("4 ")
                            .contains("some open transactions are hidden"));
        } finally {
            admin.alterAcls(new AclChange(List.of(), acls), Wire.Effect.APPLIED).join();
        }
    }

    // Fails if: one of these dry runs only reads, and does not submit its request
    @Test
    void shouldRefuseADryRunWithoutTheRightOfItsChange() throws IOException {
        Path auditor = secret(authority.client("auditor"));
        List<Acl> acls =
                List.of(new Acl(Acl.Permission.ALLOW, "auditor", Access.toTopic(Access.Operation.DESCRIBE, "orders")));
        admin.alterAcls(new AclChange(acls, List.of()), Wire.Effect.APPLIED).join();
        try {
            Map.of(
                            "topic delete orders", "DELETE on topic orders",
                            "topic trim orders -p 0 --to 0", "DELETE on topic orders",
                            "cluster controller resign", "ALTER on cluster",
                            "cluster upgrade-format", "ALTER on cluster",
                            "user delete app", "ALL on cluster")
                    .forEach((command, right) -> await().atMost(SESSION).untilAsserted(() -> {
                        StringWriter err = new StringWriter();
                        io.tidemark.cli.Tidemark.commandLine(command.split(" ", 2)[0])
                                .setErr(new PrintWriter(err))
                                .execute((command + " --dry-run -b " + cluster.bootstrap() + tls(auditor))
                                        .split(" ", -1));
                        assertThat(err.toString()).contains("no ACL allows principal auditor " + right);
                    }));
        } finally {
            admin.alterAcls(new AclChange(List.of(), acls), Wire.Effect.APPLIED).join();
        }
    }

    @Test
    @Tag("slow")
    void shouldRenewCertificatesAndThenNoticeADeathLongBeforeItsSessionEnds() throws IOException {
        assertThat(as(root, "topic create load -p 3 -r 3 -c min.insync.replicas=2"))
                .startsWith("0 ");
        Metadata before = admin.describeCluster().join();
        try (Producer producer = Tidemark.producer(
                ProducerConfig.of(cluster.bootstrapEndpoints()), Optional.of(TlsFiles.of(authority.ca(), root)))) {
            for (Metadata.Broker broker : before.brokers().values()) {
                Path renewed = secret(authority.run(30, "broker", Integer.toString(broker.id()), "127.0.0.1"));
                long expiry = Credentials.read(TlsFiles.of(authority.ca(), renewed))
                        .chain()
                        .get(0)
                        .getNotAfter()
                        .toInstant()
                        .getEpochSecond();
                await().atMost(SESSION)
                        .untilAsserted(() -> assertThat(BrokerMetrics.sum(broker, EXPIRY))
                                .as(() -> "broker %d, reload failing: %d"
                                        .formatted(
                                                broker.id(), BrokerMetrics.sum(broker, "tidemark_tls_reload_failing")))
                                .isEqualTo(expiry));
                assertThat(writeToAllPartitions(producer)).succeedsWithin(SESSION);
            }

            cluster.kill(Integer.toString(before.controllerId()));

            assertThat(writeToAllPartitions(producer)).succeedsWithin(SESSION.dividedBy(4));
        }
    }

    private static CompletableFuture<Void> writeToAllPartitions(Producer producer) {
        return CompletableFuture.allOf(IntStream.range(0, 50)
                .mapToObj(key ->
                        producer.send(ProducerRecord.of("load", ByteBuffer.wrap(new byte[] {(byte) key}), null)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private Path secret(Path pem) throws IOException {
        secrets.addAll(TestAuthority.secretsOf(pem));
        return pem;
    }

    private String tls(Path certificate) {
        return " --tls-ca " + authority.ca() + " --tls-cert " + certificate;
    }

    private String as(Path certificate, String command) {
        return run(command + " -b " + cluster.bootstrap() + tls(certificate));
    }

    /** The exit code, a space, and all that was printed. */
    private String run(String command) {
        if (command.startsWith("consume")) {
            // It closes the standard output of its process, which must not be this one.
            CommandLine.Result result = new CommandLine(directory).execute(command.split(" "));
            printed.append(result);
            return result.status() + " " + result.out() + result.err();
        }
        StringWriter text = new StringWriter();
        int exitCode = io.tidemark.cli.Tidemark.commandLine(command.split(" ", 2)[0])
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(command.split(" "));
        printed.append(text);
        return exitCode + " " + text.toString().strip();
    }
}
