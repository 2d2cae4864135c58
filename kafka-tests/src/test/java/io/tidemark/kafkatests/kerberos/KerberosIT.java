package io.tidemark.kafkatests.kerberos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.kafkatests.Clients;
import io.tidemark.kafkatests.Program;
import io.tidemark.kafkatests.mirror.Operator;
import io.tidemark.testkit.TidemarkCluster;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One broker with ACLs, in this JVM. {@code App/worker} becomes {@code app-worker}, which may use one of two topics. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
final class KerberosIT {
    private static final String APP = "App/worker";
    private static final String SERVICE = "kafka/localhost";

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final PrintStream standardError = System.err;
    private Path directory;
    private Kdc kdc;
    private Path keytab;
    private Path clientKeytab;
    private TidemarkCluster cluster;
    private String address;
    private Operator operator;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        this.directory = directory;
        // This module logs through slf4j-simple, which prints each line to the current standard error.
        System.setErr(new PrintStream(standardError, true) {
            @Override
            public void println(String line) {
                log.add(line);
                super.println(line);
            }
        });
        kdc = new Kdc(directory);
        keytab = kdc.createBroker();
        kdc.create("kafka.keytab", "kafka/balancer", "other/localhost");
        clientKeytab = kdc.create("app.keytab", APP);
        TestAuthority authority = TestAuthority.in(directory.resolve("tls"));
        cluster = TidemarkCluster.builder()
                .set("tls.cert.file", authority.broker(1).toString())
                .set("tls.ca.file", authority.ca().toString())
                .set(
                        "zookeeper.digest.file",
                        Files.writeString(directory.resolve("digest"), "tidemark:secret")
                                .toString())
                .set("acl.enable", "true")
                .set("acl.super.users", "admin")
                .set("mirror.sources.dir", directory.toString())
                .kafkaListener("INSIDE", "SASL_PLAINTEXT")
                .set("sasl.enabled.mechanisms", "GSSAPI")
                .set("listener.name.inside.gssapi.sasl.jaas.config", Kdc.jaas(SERVICE, keytab))
                .set("sasl.kerberos.principal.to.local.rules", "RULE:[2:$1-$2@$0](.*@TIDEMARK.TEST)s/@.*///L,DEFAULT")
                .start();
        address = cluster.kafkaBootstrap("INSIDE");
        operator = new Operator(List.of(
                "-b",
                cluster.bootstrap(),
                "--tls-ca",
                authority.ca().toString(),
                "--tls-cert",
                authority.client("admin").toString()));
        cluster.createTopic("granted", 1);
        cluster.createTopic("hidden", 1);
        try (Admin admin = Admin.create(Kdc.client(address, "admin", kdc.create("admin.keytab", "admin")))) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "granted", PatternType.LITERAL),
                            new AccessControlEntry("User:app-worker", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
    }

    @AfterAll
    void stop() throws KrbException {
        System.setErr(standardError);
        try {
            cluster.close();
        } finally {
            kdc.close();
        }
    }

    private Map<String, Object> app() {
        return Kdc.client(address, APP, clientKeytab);
    }

    @Test
    void shouldShowAclsTheMappedNameOfTheNewestJavaClient() throws Exception {
        try (Admin admin = Admin.create(app())) {
            assertThat(admin.listTopics().names().get()).containsExactly("granted");
        }
    }

    @Test
    @Tag("slow")
    void shouldLogInTheOldestJavaClient() throws IOException {
        String settings = Operator.writeSource(directory, "oldest", app()).toString();
        List<String> command = new ArrayList<>(Clients.kafka(
                Clients.OLDEST,
                "org.apache.kafka.tools.TopicCommand",
                "--bootstrap-server",
                address,
                "--command-config",
                settings,
                "--list"));
        command.add(1, "-D" + Kdc.CONF_PROPERTY + "=" + kdc.conf());

        assertThat(Program.run(command).succeeded().lines()).containsExactly("granted");
    }

    @Test
    void shouldLogInKcat() {
        String probe = "command -v kcat && ls /usr/lib/*/sasl2/libgssapiv2.so";
        Clients.require(Program.run(List.of("sh", "-c", probe)).status() == 0, "kcat with GSSAPI");

        assertThat(runAsApp(
                        "kcat",
                        "-L",
                        "-m60",
                        "-b",
                        address,
                        "-Xsecurity.protocol=SASL_PLAINTEXT",
                        "-Xsasl.kerberos.min.time.before.relogin=0"))
                .contains("granted")
                .doesNotContain("hidden");
    }

    // Fails if: Login sends a frame after the last bare token
    @Test
    void shouldLogInKafkaPythonWithBareTokens() throws Exception {
        String python = "/usr/bin/python3";
        Clients.require(
                Program.run(List.of("sh", "-c", python + " -c 'import kafka, gssapi'"))
                                .status()
                        == 0,
                "kafka-python with GSSAPI");
        Path script = Path.of(
                KerberosIT.class.getResource("/sasl/kafka-python-kerberos.py").toURI());

        assertThat(runAsApp(python, "-B", script.toString(), address).lines()).containsExactly("granted");
    }

    /** MIT's library gets its own tickets with a client's keytab. */
    private String runAsApp(String... command) {
        Stream<String> environment = Stream.of(
                "env", "KRB5_CONFIG=" + kdc.conf(), "KRB5_CLIENT_KTNAME=" + clientKeytab, "KRB5CCNAME=MEMORY:app");
        return Program.run(Stream.concat(environment, Stream.of(command)).toList())
                .succeeded();
    }

    @Test
    void shouldTakeATicketWithManyGroups() throws Exception {
        RawLogin.logIn(address, new MadeTicket(kdc, "ann", Kdc.REALM, 0, 125_000).holder(), SERVICE);
    }

    // Fails if: ServiceKeytab.select keeps the keys of other services
    @Test
    void shouldRefuseATicketForAnotherServiceOfTheKeytabEvenUnderAnotherLabel() throws Exception {
        byte[] token = RawLogin.firstToken(RawLogin.client("other/localhost"), Kdc.logIn(APP, clientKeytab));
        byte[] relabelled = new String(token, ISO_8859_1)
                .replace("other", "kafka")
                .replace("localhost", "elsewhere")
                .getBytes(ISO_8859_1);

        assertRefused(
                () -> send(token),
                "the ticket is for other/localhost@TIDEMARK.TEST, for which this listener has no key");
        assertRefused(() -> send(relabelled), "the ticket is for kafka/elsewhere@");
    }

    @ParameterizedTest
    @CsvSource({
        "ann, FOREIGN.TEST, 0, ann@FOREIGN.TEST is not accepted: no rule",
        "ann, TIDEMARK.TEST, -2, the ticket has expired"
    })
    void shouldRefuseAForeignOrExpiredTicket(String name, String realm, int startsInHours, String cause)
            throws Exception {
        Subject holder = new MadeTicket(kdc, name, realm, startsInHours, 1).holder();

        assertRefused(() -> RawLogin.logIn(address, holder, SERVICE), cause);
    }

    @Test
    void shouldRefuseABrokersName() throws Exception {
        Subject holder = new MadeTicket(kdc, "broker/1", Kdc.REALM, 0, 1).holder();

        assertLogged(
                () -> RawLogin.logIn(address, holder, SERVICE), SaslException.class, "may not have a broker's name");
    }

    @Test
    void shouldRefuseASkewedClock() throws Exception {
        byte[] token = new MadeTicket(kdc, "ann", Kdc.REALM, 0, 1).skewedToken();

        assertRefused(() -> send(token), "the clocks of the client and the broker differ");
    }

    // KAFKA-7119
    @Test
    void shouldLetAClientRetryAReplayOrATicketThatIsNotValidYet() throws Exception {
        byte[] token = RawLogin.firstToken(RawLogin.client(SERVICE), Kdc.logIn(APP, clientKeytab));
        Subject early = new MadeTicket(kdc, "ann", Kdc.REALM, 1, 1).holder();
        send(token);

        assertLogged(() -> send(token), EOFException.class, "is a replay");
        assertLogged(() -> RawLogin.logIn(address, early, SERVICE), EOFException.class, "not valid yet");
    }

    @Test
    void shouldRefuseWhatIsNoTokenOfTheExchange() throws Exception {
        byte[] token = RawLogin.firstToken(RawLogin.client(SERVICE), Kdc.logIn(APP, clientKeytab));

        assertRefused(() -> send(new byte[0]), "holds no Kerberos ticket");
        assertRefused(() -> send(Arrays.copyOf(token, token.length / 2)), "holds no Kerberos ticket");
        try (RawLogin login = new RawLogin(address)) {
            login.send(token);
            assertThatThrownBy(() -> login.send(new byte[0]))
                    .hasMessageContaining("the exchange after the ticket has failed");
        }
    }

    /** In the order of kadmin's ktadd: the KDC has the new key before the broker. */
    @Test
    void shouldRotateAKeyUnderLoad() throws Exception {
        String service = "kafka/balancer";
        Subject before = Kdc.logIn(APP, clientKeytab);
        Subject after = Kdc.logIn(APP, clientKeytab);
        RawLogin.logIn(address, before, service);
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Boolean> load = new FutureTask<>(() -> {
            while (!isDone.get()) {
                RawLogin.logIn(address, before, service);
            }
            return true;
        });
        new Thread(load, "logins").start();
        try {
            kdc.rotate(service);
            assertLogged(() -> RawLogin.logIn(address, after, service), EOFException.class, "does not have yet");
            Path next = Files.copy(keytab, directory.resolve("next.keytab"));
            kdc.export(service, next);
            Files.move(next, keytab, StandardCopyOption.ATOMIC_MOVE);

            RawLogin.logIn(address, after, service);
            RawLogin.logIn(address, before, service);
        } finally {
            isDone.set(true);
        }
        assertThat(load.get()).isTrue();
    }

    /** Keytabs for Active Directory are made by hand, and it ignores case and gives all names of an account one key. */
    @ParameterizedTest
    @CsvSource({
        "kafka/zero, kafka/zero, 0",
        "kafka/same, kafka/same, 1",
        "kafka/upper, KAFKA/UPPER, 1",
        "kafka/alias, kafka/account, 1"
    })
    void shouldFindAKeyThatTheKeytabLabelsOtherwise(String service, String label, int version) throws Exception {
        kdc.create("unused.keytab", service);
        Subject before = Kdc.logIn(APP, clientKeytab);
        byte[] original = Files.readAllBytes(keytab);
        try {
            kdc.exportAs(service, label, version, keytab);
            RawLogin.logIn(address, before, service);

            kdc.rotate(service);
            kdc.exportAs(service, label, version, keytab);

            RawLogin.logIn(address, Kdc.logIn(APP, clientKeytab), service);
            RawLogin.logIn(address, before, service);
        } finally {
            // Together the cases have more keys than an alias is tried with.
            Files.write(keytab, original);
        }
    }

    @Test
    void shouldNameATicketThatComesWithoutAHandshake() throws Exception {
        byte[] token = RawLogin.firstToken(RawLogin.client(SERVICE), Kdc.logIn(APP, clientKeytab));

        assertLogged(() -> RawLogin.sendBare(address, token), IOException.class, "without SaslHandshake");
    }

    @Test
    void shouldKeepItsKeysAndReportAKeytabThatIsGone() throws Exception {
        Path away = Files.move(keytab, directory.resolve("away"));
        try {
            Subject app = Kdc.logIn(APP, clientKeytab);
            // A ticket without a key makes the broker read the file now.
            assertRefused(() -> RawLogin.logIn(address, app, "other/localhost"), "has no key");
            RawLogin.logIn(address, app, SERVICE);

            assertThat(operator.run("cluster health -o json").out())
                    .contains("keytab-unusable", "a restart would fail");
        } finally {
            Files.move(away, keytab);
        }
    }

    @Test
    @Tag("slow")
    void shouldCheckTheKeytabWithTheConfiguration() throws IOException {
        Program warned = checkConfig(keytab);
        Program refused = checkConfig(clientKeytab);

        assertThat(warned.succeeded()).contains("is valid");
        assertThat(warned.err().lines())
                .singleElement()
                .asString()
                .contains("advertises 127.0.0.2", "no key for kafka/127.0.0.2");
        assertThat(refused.status()).isEqualTo(78);
        assertThat(refused.err()).contains("no key for kafka/HOST");
    }

    private Program checkConfig(Path named) throws IOException {
        Path file = Files.writeString(
                directory.resolve("checked.conf"), """
                broker.id=1
                log.dirs=%s
                zookeeper.connect=127.0.0.1:1
                kafka.listeners=SASL_PLAINTEXT://127.0.0.2:2
                sasl.enabled.mechanisms=GSSAPI
                listener.name.sasl_plaintext.gssapi.sasl.jaas.config=%s
                """.formatted(directory.resolve("data"), Kdc.jaas(SERVICE, named)));
        return Program.run(List.of(
                System.getProperty("tidemark.home") + "/bin/tidemark-server",
                "--config",
                file.toString(),
                "--check-config"));
    }

    @Test
    void shouldLogInALink() throws Exception {
        // The source is this cluster, so the check finds the topic on both sides.
        assertThat(check("right", app())).contains("another topic has this name here");
    }

    @Test
    @Tag("slow")
    void shouldSayWhyALinkCannotLogIn() throws Exception {
        Map<String, Object> unknownService = app();
        unknownService.put("sasl.kerberos.service.name", "none");
        Map<String, Object> otherService = app();
        otherService.put("sasl.kerberos.service.name", "other");

        assertThat(check("keyless", Kdc.client(address, "ann", clientKeytab)))
                .contains("no usable key for the principal");
        assertThat(check("unknown", unknownService)).contains("the KDC gives no ticket for the host localhost");
        assertThat(check("other", otherService)).contains("The source says", "other/localhost");
    }

    // KAFKA-10727, KAFKA-12730: a renewal that fails must leave the tickets that are still valid
    @Test
    @Tag("slow")
    @Order(Integer.MAX_VALUE)
    void shouldRestartAndTakeCachedTicketsWithoutTheKdc() throws Exception {
        Subject cached = Kdc.logIn(APP, clientKeytab);
        RawLogin.logIn(address, cached, SERVICE);
        Map<String, Object> refused = app();
        refused.put("sasl.kerberos.service.name", "other");
        // The source's refusal makes a renewal due. Only a link that keeps its tickets reaches the source again.
        assertThat(check("renew", refused)).contains("The source says");
        kdc.stop();

        assertThat(check("kept", refused)).contains("The source says");
        cluster.stop(1);
        cluster.start(1);

        RawLogin.logIn(address, cached, SERVICE);
        assertThat(check("without", app())).contains("cannot reach the KDC");
    }

    private String check(String link, Map<String, Object> settings) throws IOException {
        Operator.writeSource(directory, link, settings);
        Program check = operator.run("mirror check " + link + " --topics granted -o json");
        return check.out() + check.err();
    }

    private void send(byte[] token) throws IOException {
        try (RawLogin login = new RawLogin(address)) {
            login.send(token);
        }
    }

    private void assertRefused(ThrowingCallable login, String cause) {
        assertThatThrownBy(login).isInstanceOf(SaslException.class).hasMessageContaining(cause);
        awaitLine(login, cause);
    }

    private void assertLogged(ThrowingCallable login, Class<? extends IOException> outcome, String cause) {
        assertThatThrownBy(login).isInstanceOf(outcome);
        awaitLine(login, cause);
    }

    /** The broker limits its lines in a second, so the client may have to try again. */
    private void awaitLine(ThrowingCallable login, String text) {
        await(text).pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).until(() -> {
            boolean isLogged =
                    log.stream().anyMatch(line -> line.contains("io.tidemark.server") && line.contains(text));
            if (!isLogged) {
                assertThatThrownBy(login).isInstanceOf(IOException.class);
            }
            return isLogged;
        });
    }
}
