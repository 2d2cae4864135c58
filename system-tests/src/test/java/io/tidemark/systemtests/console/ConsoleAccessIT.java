package io.tidemark.systemtests.console;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.certificates.TestAuthority;
import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.systemtests.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Whom the console serves, and what it shows to each user: console processes on two broker processes with ACLs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleAccessIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    /** Each of these two has a topic with a record, a group, a transaction and a client. Groups and transactions use both topics. */
    private static final List<String> TEAMS = List.of("sales", "payroll");

    private static final Pattern NAME = Pattern.compile("(sales|payroll)-(topic|record|group|txn|client)");
    private static final Pattern LINK = Pattern.compile("href=\"\\./([^\"#]*)");

    private static final Pattern UNDER_WAY = Pattern.compile("</svg>(Reading |Searching)");

    /** Other orders of a table show the same names, and so do further searches of a topic. */
    private static final Pattern NOT_FOLLOWED = Pattern.compile("[?&]sort=|^records.*[?&]topic=");

    private static final int MAX_PAGES = 200;

    private final Map<String, Path> certificates = new HashMap<>();
    private final Map<String, ConsoleProcess> consoles = new HashMap<>();
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private final List<KafkaConsumer<String, String>> consumers = new ArrayList<>();
    private TestAuthority authority;
    private LocalCluster cluster;
    private CommandLine commands;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        commands = CommandLine.inThisJvm(directory);
        startCluster(directory);
        admin("acl create --principal monitor --operation describe --cluster");
        rightsOfApp().forEach(right -> admin("acl create" + right));
        TEAMS.forEach(team -> admin("topic create " + team + "-topic --replica-assignment 1"));
        consoles.put("admin", new ConsoleProcess(directory, connection("admin")));
        for (String user : List.of("monitor", "app")) {
            await().until(() -> execute(user, "broker list").status() == 0);
            consoles.put(user, new ConsoleProcess(directory, plus(connection(user), List.of("--allow-changes"))));
        }
        startApplications();
        movePartitions(directory.resolve("plan.json"));
    }

    private void startCluster(Path directory) throws IOException {
        Path digest = Files.writeString(directory.resolve("digest"), "tidemark:test");
        authority = TestAuthority.in(directory.resolve("tls"));
        Stream.of("admin", "monitor", "app").forEach(user -> certificates.put(user, authority.client(user)));
        Stream.of(1, 2).forEach(authority::broker);
        Map<String, String> settings = Map.of(
                "tls.cert.file",
                authority.directory() + "/broker-{id}.pem",
                "tls.ca.file",
                authority.ca().toString(),
                "zookeeper.digest.file",
                digest.toString(),
                "acl.enable",
                "true",
                "acl.super.users",
                "admin",
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1",
                "group.initial.rebalance.delay.ms",
                "0");
        cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"), new LocalCluster.Plan(2, "256m", settings, ""), line -> {});
        cluster.start();
    }

    private static List<String> rightsOfApp() {
        return Stream.of("--cluster", "--topic *", "--group *", "--transactional-id *")
                .map(resource -> " --principal app --operation all " + resource)
                .toList();
    }

    private void startApplications() {
        Applications applications = new Applications(Map.of(
                "bootstrap.servers",
                cluster.kafkaBootstrap(),
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.ca().toString(),
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                certificates.get("admin").toString()));
        List<String> topics = TEAMS.stream().map(team -> team + "-topic").toList();
        try (KafkaProducer<String, String> producer = applications.producer()) {
            TEAMS.forEach(team -> producer.send(new ProducerRecord<>(team + "-topic", team + "-record")));
        }
        for (String team : TEAMS) {
            KafkaProducer<String, String> producer = applications.inTransaction(team + "-client", team + "-txn");
            producers.add(producer);
            topics.forEach(topic -> producer.send(new ProducerRecord<>(topic, "open")));
            producer.flush();
            KafkaConsumer<String, String> consumer = applications.consumer(team + "-client", team + "-group");
            consumers.add(consumer);
            consumer.subscribe(topics);
            await().until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync();
            admin("quota set producer_byte_rate=10MiB --client-id " + team + "-client");
        }
    }

    /** Waits for the end: a plan leaves out a partition that is moving, and the console does not compute it again. */
    private void movePartitions(Path plan) {
        admin("reassign plan move sales-topic/0=1,2 payroll-topic/0=1,2 -f " + plan);
        admin("reassign apply --yes --wait --throttle none -f " + plan);
    }

    @AfterAll
    void stop() {
        try (ConsoleProcess admin = consoles.get("admin");
                ConsoleProcess monitor = consoles.get("monitor");
                ConsoleProcess app = consoles.get("app")) {
            producers.forEach(producer -> producer.close(Duration.ZERO));
            consumers.forEach(consumer -> consumer.close(Duration.ZERO));
        } finally {
            cluster.killAll();
        }
    }

    // Fails if: Guard.refusal leaves out the token, the Host or the Origin
    @Test
    void shouldRefuseARequestWithoutTheTokenOrFromAnotherSite() {
        PlainHttp http = http("app");
        String change =
                http.post("new-topic?name=guarded&replication=1").location().orElseThrow();
        String token = http.console().getPath();
        String host = "Host: " + http.console().getAuthority();
        int port = http.console().getPort();
        List<PlainHttp.Response> responses = new ArrayList<>();

        for (String method : List.of("GET", "POST")) {
            Stream.of("/", "/" + "0".repeat(token.length() - 2) + "/", token.substring(0, token.length() - 2) + "/")
                    .forEach(wrong -> responses.add(http.send(method, wrong + change, http.ownHeaders())));
            Stream.of(
                            List.of("Host: other.invalid:" + port),
                            List.of("Host: other.invalid:" + port, "Origin: http://other.invalid:" + port),
                            List.of(host, "Origin: http://other.invalid"),
                            List.of(host, "Origin: http://127.0.0.1"),
                            List.of(host, "Origin: null"))
                    .forEach(headers -> responses.add(http.send(method, token + change, headers)));
        }

        assertThat(responses).allSatisfy(response -> {
            assertThat(response.status()).isEqualTo(HTTP_FORBIDDEN);
            assertThat(response.headers() + response.body()).doesNotContain(token, "guarded");
        });
        assertThat(admin("topic list -o name")).doesNotContain("guarded");
        http.post(change);
        await().untilAsserted(() -> assertThat(admin("topic list -o name")).contains("guarded"));
    }

    // Fails if: Changes.requireAllowed does nothing
    @Test
    void shouldRefuseEveryChangeWithoutTheFlag() {
        PlainHttp http = http("admin");
        String plan =
                http.post("plan?goal=move&move=sales-topic/0%3D2").location().orElseThrow();
        await().untilAsserted(() -> assertThat(http.get(plan).body()).contains("Not applied", "--allow-changes"));
        String before = admin("reassign history -o name") + admin("topic list -o name");

        assertThat(List.of(
                        "new-topic?name=unwanted&replication=1",
                        "topic-settings?name=sales-topic&set.retention.ms=1",
                        "topic-add-partitions?name=sales-topic&total=2",
                        "topic-delete?name=sales-topic",
                        "group-delete?id=sales-group",
                        "group-seek?id=unwanted&topic=sales-topic&to=earliest",
                        plan.replace("plan", "plan-apply") + "&throttle=none",
                        "reassignment-pause?id=1",
                        "reassignment-resume?id=1",
                        "reassignment-throttle?id=1&throttle=none",
                        "reassignment-cancel?id=1",
                        "change?id=1"))
                .allSatisfy(form -> {
                    PlainHttp.Response response = http.post(form);
                    assertThat(response.status()).isEqualTo(HTTP_FORBIDDEN);
                    assertThat(response.body()).contains("--allow-changes");
                });

        assertThat(admin("reassign history -o name") + admin("topic list -o name"))
                .isEqualTo(before);
        assertThat(admin("group list -o name")).doesNotContain("unwanted");
    }

    // Fails if: a page takes transactional ids from a call that needs only DESCRIBE on the cluster
    @Test
    void shouldShowNoRecordOrTransactionToWhoMayOnlyDescribeTheCluster() {
        awaitNames(
                "monitor",
                TEAMS.stream()
                        .flatMap(team -> Stream.of(team + "-topic", team + "-group", team + "-client"))
                        .toList());
    }

    // Fails if: Sample.failed keeps a refused value; KnownGroups keeps a group that is no longer listed
    @Test
    @Order(Order.DEFAULT + 1)
    void shouldHideNamesWhenTheirRightsAreRevoked() {
        List<String> sales = List.of("sales-topic", "sales-record", "sales-group", "sales-txn", "sales-client");
        List<String> payroll =
                sales.stream().map(name -> name.replace("sales", "payroll")).toList();
        awaitNames("app", plus(sales, payroll));

        Stream.of("--topic", "--group", "--transactional-id")
                .forEach(kind -> admin("acl create --deny --principal app --operation all " + kind + " payroll-*"));
        await().untilAsserted(() -> assertThat(http("monitor")
                        .get("readers?topic=payroll-topic")
                        .body()
                        .replaceAll("(<[^>]*>|\\s)+", " "))
                .contains("admin Yes", "app No DENY app ALL on topic payroll-*", "Everyone else No"));
        // A right on the cluster lists all groups and clients.
        awaitNames("app", plus(sales, List.of("payroll-group", "payroll-client")));

        admin("acl delete --yes" + rightsOfApp().get(0));
        awaitNames("app", sales);
        for (String page : List.of("acls", "users", "readers?topic=sales-topic")) {
            await().untilAsserted(() -> assertThat(http("app").get(page).body())
                    .contains("needs DESCRIBE on the cluster")
                    .doesNotContain("<table"));
        }

        rightsOfApp().stream().skip(1).forEach(right -> admin("acl delete --yes" + right));
        awaitNames("app", List.of());
    }

    /** Waits until the console shows exactly these, and checks that the command line shows them too. */
    private void awaitNames(String user, List<String> expected) {
        await().untilAsserted(() -> {
            // Only a client that is active is listed.
            consumers.forEach(consumer -> consumer.poll(Duration.ZERO));
            SortedMap<String, String> shown = namesOnAllPages(http(user));
            assertThat(shown.keySet()).as("%s", shown).containsExactlyInAnyOrderElementsOf(expected);
        });
        String printed = Stream.of("topic list", "group list", "group describe sales-group", "txn list", "client top")
                .map(command -> execute(user, command + " -o json").out())
                .collect(Collectors.joining());
        // Records have no list.
        assertThat(names(printed))
                .containsExactlyInAnyOrderElementsOf(expected.stream()
                        .filter(name -> !name.endsWith("-record"))
                        .toList());
    }

    /** Each name with a page that shows it. It follows the links, and also asks for the pages of hidden things. */
    private static SortedMap<String, String> namesOnAllPages(PlainHttp http) {
        List<String> pages = new ArrayList<>(List.of("", "topics?internal=on", "clients?per-broker=on"));
        Stream.of("topic?name=%s-topic", "records?topic=%s-topic", "groups?topic=%s-topic", "group?id=%s-group")
                .forEach(page -> TEAMS.forEach(team -> pages.add(page.formatted(team))));
        SortedMap<String, String> shown = new TreeMap<>();
        for (int next = 0; next < pages.size(); next++) {
            assertThat(pages).hasSizeLessThan(MAX_PAGES);
            String page = pages.get(next);
            PlainHttp.Response response = completePage(http, page);
            // A page may repeat what its address says.
            names(response.body()).stream()
                    .filter(name -> !page.contains(name))
                    .forEach(name -> shown.putIfAbsent(name, "/" + page));
            LINK.matcher(response.body())
                    .results()
                    .map(link -> link.group(1).replace("&amp;", "&").replace("&#x3D;", "="))
                    .filter(link -> !NOT_FOLLOWED.matcher(link).find() && !pages.contains(link))
                    .forEach(pages::add);
        }
        return shown;
    }

    /** As a browser does, it follows a redirect once, and requests that address again until everything has been read. */
    private static PlainHttp.Response completePage(PlainHttp http, String page) {
        PlainHttp.Response response = http.get(page);
        String address = response.location().orElse(page);
        if (!isComplete(response)) {
            response = await().alias(address).until(() -> http.get(address), ConsoleAccessIT::isComplete);
        }
        assertThat(response.status()).as(page).isNotEqualTo(HTTP_INTERNAL_ERROR);
        return response;
    }

    private static boolean isComplete(PlainHttp.Response response) {
        return response.location().isEmpty()
                && !UNDER_WAY.matcher(response.body()).find();
    }

    private static Set<String> names(String text) {
        return NAME.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private PlainHttp http(String user) {
        return new PlainHttp(consoles.get(user).url());
    }

    private String admin(String command) {
        CommandLine.Result result = execute("admin", command);
        assertThat(result.status()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }

    private CommandLine.Result execute(String user, String command) {
        return commands.execute(
                plus(List.of(command.split(" ")), connection(user)).toArray(String[]::new));
    }

    private List<String> connection(String user) {
        return List.of(
                "--timeout=60s",
                "--bootstrap=" + cluster.bootstrap(),
                "--tls-ca=" + authority.ca(),
                "--tls-cert=" + certificates.get(user));
    }

    private static List<String> plus(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(200));
    }
}
