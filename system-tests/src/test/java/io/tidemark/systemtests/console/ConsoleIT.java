package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.registry.TestRegistry;
import io.tidemark.systemtests.CommandLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * The console in a real browser, on three broker processes. The cases share the cluster, the console and the browser, so those that kill
 * brokers come last.
 */
@Tag("alone")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Map<String, String> SETTINGS = Map.of(
            "broker.rack", "rack-{id}",
            "remote.log.storage.system.enable", "true",
            "internal.remote.marker.hosts", "test",
            "offsets.topic.num.partitions", "3",
            "transaction.state.log.num.partitions", "3",
            "group.initial.rebalance.delay.ms", "0");

    /** A formula, markup, a template, the syntax of a URL and of a shell, an escape of a terminal, and a reversal of the direction. */
    private static final String HOSTILE =
            "=1+1\"'></td><img src=x onerror=alert(1)>&lt;{{title}}&id=%41#$(x)\033[31m\u202egnp.";

    /** How a page shows it. */
    private static final String SHOWN = HOSTILE.replace("\033", "\\u001b").replace("\u202e", "\\u202e");

    private Chromium chromium;
    private LocalCluster cluster;
    private TestRegistry registry;
    private ConsoleProcess console;
    private Browser browser;
    private PageRules rules;
    private Applications applications;
    private CommandLine commands;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        chromium = Chromium.start(directory.resolve("browser"));
        browser = new Browser(chromium);
        rules = new PageRules(chromium, browser);
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("remote.store.url", "file://" + Files.createDirectory(directory.resolve("bucket")));
        cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"), new LocalCluster.Plan(3, "256m", settings, ""), line -> {});
        cluster.start();
        registry = new TestRegistry();
        console = new ConsoleProcess(
                directory, List.of("-b", cluster.bootstrap(), "--registry=" + registry.url(), "--allow-changes"));
        commands = CommandLine.inThisJvm(directory);
        tidemark("cluster", "health", "--wait-healthy");
        tidemark("topic", "create", "orders", "-p", "3", "-r", "3");
        applications = new Applications(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
    }

    @AfterAll
    void stop() {
        try (Chromium endedBrowser = chromium;
                TestRegistry endedRegistry = registry;
                ConsoleProcess endedConsole = console) {
            if (cluster != null) {
                cluster.killAll();
            }
        }
    }

    @BeforeEach
    void widen() {
        browser.resize(Browser.WIDE);
    }

    @AfterEach
    void findNoErrorInTheBrowsersLog() {
        assertThat(chromium.drainLog()).as("the browser's log").isEmpty();
    }

    // Fails if: the content security policy allows inline styles; the harness does not read the browser's log
    @Test
    void shouldBlockAndLogWhatThePolicyForbids() {
        open("");

        browser.run("document.querySelector('h1').setAttribute('style', 'display: none')");

        assertThat(browser.run("return getComputedStyle(document.querySelector('h1')).display"))
                .isEqualTo("block");
        await().until(chromium::drainLog, log -> log.toString().contains("Content Security Policy"));
    }

    // Fails if: Filter ignores the key, or takes a key that only starts with it
    @Test
    void shouldFindARecordByItsKey() {
        produce(1_000, n -> new ProducerRecord<>("orders", "customer-" + n, "{\"order\":" + n + ",\"item\":\"tea\"}"));
        open("records");
        rules.check();
        browser.follow("orders");
        awaitText("#search-status", "Done");
        assertThat(browser.text("#records")).doesNotContain("customer-42 ");

        browser.fill("key", "customer-42");
        browser.follow("Search");

        awaitText("#search-status", "Done");
        assertThat(browser.count(".record")).isOne();
        browser.click(".record summary");
        browser.awaitRefresh();
        assertThat(browser.text(".record[open] .record-body")).contains("customer-42", "JSON", "\"order\": 42,");
        rules.check();
    }

    // Fails if: a group's page reads its lag only once; its chart gets no new points
    @Test
    @Tag("slow")
    void shouldShowTheLagOfAGroupFall() {
        tidemark("topic", "create", "invoices", "-p", "1", "-r", "3");
        produce(100, n -> new ProducerRecord<>("invoices", "invoice " + n));
        try (KafkaConsumer<String, String> consumer = applications.consumer("biller", "billing")) {
            join(consumer, "invoices");
            commit(consumer, "invoices", 0);
            open("groups");
            browser.follow("billing");
            awaitText("#members", "biller", "invoices");
            browser.markPage();
            awaitLag(100);

            commit(consumer, "invoices", 60);
            awaitLag(40);
            commit(consumer, "invoices", 100);
            awaitLag(0);
        }

        await().untilAsserted(() -> assertThat(chartedLag()).contains(100).endsWith(0));
        assertThat(browser.count("#charts canvas")).isEqualTo(2);
        assertThat(browser.isMarkedPage()).as("not reloaded").isTrue();
        rules.check();
    }

    private void awaitLag(int records) {
        await().untilAsserted(() -> assertThat(browser.text("#lag")).isEqualTo(Integer.toString(records)));
    }

    private List<Integer> chartedLag() {
        String chart = browser.run("return document.querySelector('[data-chart]').dataset.chart")
                .toString();
        JsonArray lines = JsonParser.parseString(chart).getAsJsonObject().getAsJsonArray("lines");
        return lines.get(0).getAsJsonObject().getAsJsonArray("values").asList().stream()
                .filter(value -> !value.isJsonNull())
                .map(value -> value.getAsInt())
                .toList();
    }

    // Fails if: ApplyForm leaves out the throttle; a dry run is run without --dry-run
    @Test
    @Tag("slow")
    void shouldPlanApplyAndFinishAMove() {
        tidemark("topic", "create", "archive", "--replica-assignment", "1");
        produce(40, n -> new ProducerRecord<>("archive", "x".repeat(100_000)));
        open("moves");
        browser.click("#goal-move");
        browser.fill("move", "archive/0=2");
        rules.check();
        browser.follow("Make the plan");
        awaitText("#plan-moves", "archive/0", "+2");
        assertThat(browser.text("#effect-1")).contains("Sends", "before", "after");
        assertThat(browser.text("#effect-2")).contains("Receives");

        // So slow that the move outlasts the test, unless the throttle is lifted.
        browser.fill("throttle", "10kB");
        browser.click("#apply-plan summary");
        browser.click("#apply-plan [name=force]");
        rules.check();
        browser.follow("Review and apply");
        awaitDryRun("tidemark reassign apply", "--throttle=10kB");
        assertThat(tidemark("reassign", "list", "-o", "name")).isEmpty();
        apply();
        awaitText("#state", "Running");
        awaitText("#move-list", "archive/0", "Copying");
        assertThat(browser.text("#present-throttle")).contains("10", "kB/s");
        rules.check();

        browser.fill("throttle", "none");
        browser.follow("Change throttle");
        awaitDryRun("tidemark reassign throttle");
        apply();

        awaitText("#state", "Completed");
        await().untilAsserted(() ->
                assertThat(replicasOf("archive")).extracting(Node::id).containsExactly(2));
        rules.check();
    }

    // Fails if: the form does not pass on the chosen mode; the page reads the status only once
    @Test
    @Tag("slow")
    void shouldShowTheAutopilotAndChangeItsMode() {
        open("");
        enter("nav a[href='./autopilot']");
        awaitText("#mode", "Mode: advise");
        awaitText("#duty-rebuild", "Fine");
        rules.check();

        browser.click("#mode-change option[value=off]");
        browser.follow("Show the dry run");
        awaitDryRun("tidemark config set cluster autopilot.mode=off");
        assertThat(tidemark("autopilot", "status")).contains("mode advise");
        apply();
        awaitText("#duties", "The autopilot is off");

        tidemark("config", "unset", "cluster", "autopilot.mode");
        awaitText("#mode", "Mode: advise");
    }

    private Node[] replicasOf(String topic) {
        try (KafkaProducer<String, String> producer = applications.producer()) {
            return producer.partitionsFor(topic).get(0).replicas();
        }
    }

    // Fails if: refresh.js replaces the page's body; a row has no id; a link or a button is a plain element with a
    // handler
    @Test
    @Tag("slow")
    void shouldCreateATopicByKeyboardAlone() {
        open("");
        enter("nav a[href='./topics']");
        browser.tabTo("[name=search]");
        browser.press("half ty");
        tidemark("topic", "create", "keyboard-b");
        awaitText("#topics", "keyboard-b");
        browser.press("ped");
        assertThat(browser.run("return document.activeElement.value")).isEqualTo("half typed");

        browser.tabTo("#topics a[href$='keyboard-b']");
        tidemark("topic", "create", "keyboard-a");
        awaitText("#topics", "keyboard-a");
        assertThat(browser.run("return document.activeElement.textContent")).isEqualTo("keyboard-b");
        assertThat(browser.run("return getComputedStyle(document.activeElement).outlineStyle"))
                .isEqualTo("solid");
        rules.check();

        enter("#new-topic");
        browser.tabTo("[name=name]");
        browser.press("typed", Keys.TAB, "2", Keys.TAB, "3", Keys.TAB, "retention.ms=");
        browser.awaitRefresh();
        browser.press("86400000");
        rules.check();
        enter("#topic-form button");
        awaitDryRun("tidemark topic create typed", "retention.ms=86400000");
        assertThat(tidemark("topic", "list", "-o", "name")).doesNotContain("typed");
        enter("#apply");
        awaitText("#change-status", "Done");
        enter("#result a");

        awaitText("#settings", "retention.ms", "86400000");
        awaitText("#totals", "Partitions 2", "Replication factor 3");
        rules.check();
    }

    private void enter(String selector) {
        browser.tabTo(selector);
        browser.leaveBy(() -> browser.press(Keys.ENTER));
    }

    // Fails if: Templates does not escape HTML, or does not write out invisible characters
    @Test
    void shouldShowUsersTextAsText() {
        tidemark("topic", "create", "hostile", "-p", "1", "-r", "3");
        tidemark("quota", "set", "producer_byte_rate=10MiB", "--client-id", HOSTILE + "quota");
        ProducerRecord<String, String> record = new ProducerRecord<>("hostile", HOSTILE + "key", HOSTILE + "value");
        record.headers().add(HOSTILE + "name", (HOSTILE + "header").getBytes(StandardCharsets.UTF_8));
        try (KafkaProducer<String, String> producer =
                        applications.inTransaction(HOSTILE + "producer", HOSTILE + "txn");
                KafkaConsumer<String, String> consumer =
                        applications.consumer(HOSTILE + "consumer", HOSTILE + "group")) {
            produce(1, n -> record);
            produce(1, n -> new ProducerRecord<>("hostile", "{%1$s:%1$s}".formatted(new JsonPrimitive(HOSTILE))));
            producer.send(new ProducerRecord<>("hostile", "open"));
            producer.flush();
            join(consumer, "hostile");

            open("clients");
            await().untilAsserted(() -> {
                // Only a client that is active is listed.
                consumer.poll(Duration.ZERO);
                assertThat(browser.text("#clients")).contains(SHOWN + "consumer");
            });
            // As in quota list, the id is quoted.
            awaitText("#quotas", SHOWN.replace("\"", "\\\"") + "quota");
            rules.check();
            createLink("<i>{{title}}");
            open("mirrors");
            awaitText("#links", "from cluster <i>{{title}}");
            rules.check();
            open("transactions");
            awaitAsText("#transactions", "txn");
            open("groups");
            awaitAsText("#groups", "group");
            browser.leaveBy(() -> browser.click("#groups a[href$='.group']"));
            awaitAsText("h1", "group");
            awaitAsText("#members", "consumer");
            producer.abortTransaction();
        }

        open("records?topic=hostile");
        awaitText("#record-0-1 summary", "<img src=x onerror=alert(1)>");
        browser.click("#record-0-0 summary");
        awaitAsText("#record-0-0 .record-body", "key", "value", "name", "header");
        browser.leaveBy(() -> browser.click("#record-0-0 p a"));
        awaitAsText(".record-body", "key", "value", "name", "header");
    }

    // Fails if: SeekForm sends the group's id as the page shows it; Link does not encode a parameter
    @Test
    void shouldSeekTheGroupWithAHostileIdAndNoOther() {
        tidemark("topic", "create", "replayed", "-p", "1", "-r", "3");
        produce(10, n -> new ProducerRecord<>("replayed", "record " + n));
        try (KafkaConsumer<String, String> meant = applications.consumer("meant", HOSTILE + "seek");
                KafkaConsumer<String, String> lookalike = applications.consumer("lookalike", SHOWN + "seek")) {
            commit(meant, "replayed", 7);
            commit(lookalike, "replayed", 8);
            open("groups?topic=replayed");
            browser.leaveBy(() -> browser.click("#groups a[href*='%1B'][href$='.seek']"));
            awaitLag(3);

            browser.click("#seek-form option[value=earliest]");
            browser.follow("Show the dry run");
            awaitDryRun("tidemark group seek", "--to=earliest");
            awaitAsText("h1", "seek");
            assertThat(committed(meant)).isEqualTo(7);
            browser.fill("confirm", SHOWN + "seek");
            apply();

            awaitLag(10);
            assertThat(committed(meant)).isZero();
            assertThat(committed(lookalike)).isEqualTo(8);
        }
    }

    private static long committed(KafkaConsumer<String, String> consumer) {
        TopicPartition partition = new TopicPartition("replayed", 0);
        return consumer.committed(Set.of(partition)).get(partition).offset();
    }

    /** @param endings of hostile texts that the element must show */
    private void awaitAsText(String selector, String... endings) {
        awaitText(selector, Stream.of(endings).map(ending -> SHOWN + ending).toArray(String[]::new));
        rules.check();
    }

    // Fails if: ClusterWatch reads the live brokers every 10 s; refresh.js requests the page only once
    @Test
    @Order(Order.DEFAULT + 1)
    void shouldShowAKilledBrokerWithinFiveSeconds() {
        open("");
        awaitText("#verdict h2", "Healthy");
        rules.check();
        browser.markPage();

        long killedAtNs = System.nanoTime();
        cluster.kill("3");
        awaitText("#outages", "Broker 3");
        Duration took = Duration.ofNanos(System.nanoTime() - killedAtNs);

        System.out.println("the page showed the killed broker after " + took.toMillis() + " ms");
        assertThat(took).isLessThan(Duration.ofSeconds(5));
        awaitText("#verdict", "Not healthy", "Broker down", "Start it again");
        awaitText("#broker-3 .status", "Down");
        assertThat(browser.isMarkedPage()).as("not reloaded").isTrue();
        rules.check();
        open("topic?name=orders");
        awaitText("#replicas #broker-3", "Down");
        awaitText("#partition-0", "Under-replicated");
        rules.check();
    }

    // Also starts the killed broker again, which the nested cases need.
    // Fails if: ClusterWatch.isUnreachable is always false; a sampler ends at its first failure
    @Test
    @Order(Order.DEFAULT + 2)
    void shouldSayThatTheClusterIsUnreachableAndRecover() {
        open("");
        awaitText("#connection", "Connected");
        browser.markPage();

        cluster.status().stream()
                .filter(process -> process.alive() && !process.name().equals(LocalCluster.ZOOKEEPER))
                .forEach(broker -> cluster.kill(broker.name()));

        awaitText("#notices", "The cluster is unreachable");
        assertThat(browser.text("#connection")).isEqualTo("Unreachable");
        assertThat(browser.text("#racks")).contains("Broker 1");
        int age = ageInSeconds();
        await().until(() -> ageInSeconds() > age);
        rules.check();

        cluster.start();

        awaitText("#connection", "Connected");
        awaitText("#totals", "3 of 3");
        await().untilAsserted(() -> assertThat(browser.text("#notices")).isEmpty());
        assertThat(browser.isMarkedPage()).as("not reloaded").isTrue();
    }

    private int ageInSeconds() {
        String notices = browser.text("#notices");
        Matcher age = Pattern.compile("what was known (\\d+) ?s ago").matcher(notices);
        assertThat(age.find()).as(notices).isTrue();
        return Integer.parseInt(age.group(1));
    }

    @Nested
    final class Chores extends ChoreCases {
        Chores() {
            super(
                    ConsoleIT.this.rules,
                    ConsoleIT.this.console,
                    ConsoleIT.this.applications,
                    ConsoleIT.this::tidemark,
                    check -> await().untilAsserted(check::run));
        }
    }

    @Nested
    final class Records extends RecordCases {
        Records() {
            super(
                    ConsoleIT.this.rules,
                    ConsoleIT.this.console,
                    ConsoleIT.this.applications,
                    ConsoleIT.this::tidemark,
                    check -> await().untilAsserted(check::run),
                    registry,
                    System.currentTimeMillis());
        }
    }

    private void awaitDryRun(String... partsOfCommand) {
        awaitText("#change-status", "Nothing is changed yet");
        assertThat(browser.text("#dry-run pre")).isNotEmpty();
        assertThat(browser.text("#command")).contains(partsOfCommand);
    }

    /** Confirms the dry run that the browser shows, and goes on to the page that shows the effect. */
    private void apply() {
        browser.follow("Apply");
        awaitText("#change-status", "Done");
        rules.check();
        browser.follow("Continue");
    }

    private void produce(int count, IntFunction<ProducerRecord<String, String>> record) {
        try (KafkaProducer<String, String> producer = applications.producer()) {
            assertThat(IntStream.range(0, count)
                            .mapToObj(record)
                            .map(producer::send)
                            .toList())
                    .allSatisfy(sent -> assertThat(sent).succeedsWithin(PATIENCE));
        }
    }

    private static void join(KafkaConsumer<String, String> consumer, String topic) {
        consumer.subscribe(List.of(topic));
        await().until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
    }

    private static void commit(KafkaConsumer<String, String> consumer, String topic, long offset) {
        consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)));
    }

    /** Paused, so that it asks no source. */
    private void createLink(String sourceClusterId) {
        MirrorLink link = new MirrorLink("old", sourceClusterId, MirrorLink.Scope.of(".*"), 0, true);
        try (Admin admin = Tidemark.builder().bootstrap(cluster.bootstrap()).admin()) {
            admin.alterMirror(new MirrorChange.CreateLink(link)).join();
        }
    }

    private void open(String page) {
        browser.open(console.url(page));
    }

    private void awaitText(String selector, String... parts) {
        await().untilAsserted(() -> assertThat(browser.text(selector))
                .as(() -> selector + " in: " + browser.text("main"))
                .contains(parts));
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100));
    }

    private String tidemark(String... arguments) {
        return commands.run(Stream.concat(Stream.of(arguments), Stream.of("-b", cluster.bootstrap(), "--timeout=60s"))
                .toArray(String[]::new));
    }
}
