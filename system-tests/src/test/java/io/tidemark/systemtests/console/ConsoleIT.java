package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.systemtests.CommandLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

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
            "offsets.topic.num.partitions", "3",
            "transaction.state.log.num.partitions", "3",
            "group.initial.rebalance.delay.ms", "0");

    private Chromium chromium;
    private LocalCluster cluster;
    private ConsoleProcess console;
    private Browser browser;
    private CommandLine commands;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        chromium = Chromium.start(directory.resolve("browser"));
        browser = new Browser(chromium);
        cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"), new LocalCluster.Plan(3, "256m", SETTINGS, ""), line -> {});
        cluster.start();
        console = new ConsoleProcess(directory, List.of("-b", cluster.bootstrap(), "--allow-changes"));
        commands = CommandLine.inThisJvm(directory);
        tidemark("topic", "create", "orders", "-p", "3", "-r", "3");
    }

    @AfterAll
    void stop() {
        try (Chromium endedBrowser = chromium;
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

    // Fails if: ClusterWatch reads the live brokers every 10 s; refresh.js requests the page only once
    @Test
    @Order(Order.DEFAULT + 1)
    void shouldShowAKilledBrokerWithinFiveSeconds() {
        open("");
        awaitText("#verdict h2", "Healthy");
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
    }

    // Fails if: Notice.isUnreachable is always false; a sampler ends at its first failure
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

    private void open(String page) {
        browser.open(console.url(page));
    }

    private void awaitText(String selector, String... parts) {
        await().untilAsserted(
                        () -> assertThat(browser.text(selector)).as(selector).contains(parts));
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100));
    }

    private String tidemark(String... arguments) {
        return commands.run(Stream.concat(Stream.of(arguments), Stream.of("-b", cluster.bootstrap()))
                .toArray(String[]::new));
    }
}
