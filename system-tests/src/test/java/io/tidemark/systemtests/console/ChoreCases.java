package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes to topics and groups, and every page with long names, on the cluster and in the browser of {@link ConsoleIT}. */
abstract class ChoreCases extends ConsoleCases {
    private static final String TOPIC = "production.payments.settlement_instructions.reconciliation.deadletter.v2";
    private static final String GROUP = "com.example.payments.SettlementReconciliationStreamsApplication";
    private static final String CLIENT =
            "settlement-reconciliation-3f2b8c1e-7d4a-4b9e-a1c5-9e8d7f6a5b4c-StreamThread-12";
    private static final String PRINCIPAL = "CN=settlement.payments.production.example.com,OU=Infrastructure,O=Example";
    private static final String TIERED = " -c remote.storage.enable=true";

    ChoreCases(
            PageRules rules,
            ConsoleProcess console,
            Applications applications,
            Function<String[], String> commands,
            Consumer<Runnable> eventually) {
        super(rules, console, applications, commands, eventually);
    }

    // Fails if: SettingsForm sends a field that was not edited; topic alter warns only outside a dry run
    @Test
    void shouldChangeOnlyTheSettingsThatWereEdited() {
        tidemark("topic create tuned -p 1 -r 3 -c segment.ms=7200000 -c max.message.bytes=500000");
        open("topic?name=tuned");
        browser.follow("Edit settings");
        browser.fill("set.retention.ms", "3600000");
        browser.click("[name='unset.segment.ms']");
        tidemark("topic alter tuned -c max.message.bytes=600000");
        browser.awaitRefresh();

        browser.follow("Show the dry run");

        awaitText("#warnings", "Records outside the new retention");
        awaitText("#command", "topic alter tuned --unset=segment.ms --config=retention.ms=3600000 --yes");
        assertThat(browser.count("[name=confirm]")).isZero();
        apply();
        eventually.accept(() -> assertThat(browser.text("#changed-settings"))
                .contains("retention.ms 3600000", "max.message.bytes 600000")
                .doesNotContain("segment.ms"));
    }

    // Fails if: Changes does not compare the typed name
    @Test
    void shouldAddPartitionsAndDeleteATopicAfterItsNameIsTyped() {
        tidemark("topic create retired -p 1 -r 3");
        open("topic?name=retired");
        browser.fill("total", "2");
        browser.follow("Add partitions…");
        apply();
        awaitText("#totals", "Partitions 2");

        browser.follow("Delete topic…");
        awaitText("#warnings", "All records of retired will be deleted");
        browser.fill("confirm", "retire");
        browser.follow("Apply");
        awaitText("#mistyped", "Nothing was changed");
        rules.check();
        assertThat(tidemark("topic list -o name")).contains("retired");
        browser.fill("confirm", "retired");
        apply();

        eventually.accept(() -> assertThat(tidemark("topic list -o name")).doesNotContain("retired"));
    }

    // Fails if: the console answers every prompt with --yes; a dry run omits the loss
    @Test
    void shouldShowWhatIsLostAndNeedTheNameToTurnTieringOff() {
        tidemark("tier init");
        tidemark("topic create cold -p 1 -r 3");
        open("topic-settings?name=cold");
        browser.fill("set.remote.storage.enable", "false");
        browser.fill("set.remote.log.delete.on.disable", "true");
        browser.follow("Show the dry run");
        assertThat(browser.count("#warnings, [name=confirm]")).isZero();
        tidemark("topic alter cold" + TIERED);
        eventually.accept(() -> assertThat(tidemark("topic describe cold")).contains("TIERED"));

        browser.follow("Apply");

        awaitText("#warnings", "the cluster has changed", "Its records in the bucket will be deleted");
        rules.check();
        browser.follow("Apply");
        awaitText("#mistyped", "Nothing was changed");
        assertThat(tidemark("config get topic cold remote.storage.enable")).contains("true");
        browser.fill("confirm", "cold");
        apply();
        awaitText("#changed-settings", "remote.storage.enable false");
    }

    // Fails if: a queue's page has no form; DeleteForm names another group
    @ParameterizedTest
    @CsvSource({"group, ''", "queue, ' --queue'"})
    void shouldDeleteAGroupAfterItsNameIsTyped(String kind, String option) {
        String id = "retired-" + kind;
        tidemark("group seek " + id + " -t orders --to earliest --yes" + option);
        open("group?id=" + id);

        browser.follow("Delete " + kind + "…");
        awaitText("#warnings", "It loses its position in orders");
        browser.fill("confirm", id);
        apply();

        assertThat(tidemark("group list -o name")).doesNotContain(id);
    }

    // Fails if: fit.js adds no breaks; narrow.css is missing
    @Test
    void shouldFitEveryPageWithLongNames(@TempDir Path directory) throws IOException {
        tidemark("tier init");
        tidemark("topic create " + TOPIC + " --replica-assignment 1 -c min.insync.replicas=1"
                + " -c message.timestamp.type=LogAppendTime -c local.retention.bytes=1099511627776" + TIERED);
        tidemark("quota set producer_byte_rate=10MiB --user " + PRINCIPAL + " --client-id " + CLIENT);
        checkPagesOfClients();
        checkPagesOfAccess(Files.writeString(directory.resolve("password"), "a-password"));
        for (String page : List.of("topics", "records", "records?topic=" + TOPIC, "topic-settings?name=" + TOPIC)) {
            check(page, TOPIC);
        }
        check("topic?name=" + TOPIC, "All settings");
        browser.follow("Delete topic…");
        checkWith(TOPIC);
        open("moves");
        browser.click("#goal-move");
        browser.fill("move", TOPIC + "/0=1,2,3");
        browser.follow("Make the plan");
        checkWith("Review and apply");
        browser.fill("throttle", "none");
        browser.follow("Review and apply");
        apply();
        checkWith(TOPIC);
        check("moves", TOPIC);
    }

    private void checkPagesOfClients() {
        try (KafkaProducer<String, String> producer = applications.inTransaction(CLIENT, GROUP + "-0_17");
                KafkaConsumer<String, String> consumer = applications.consumer(CLIENT, GROUP)) {
            producer.send(new ProducerRecord<>(TOPIC, CLIENT, PRINCIPAL));
            producer.flush();
            consumer.subscribe(List.of(TOPIC));
            open("clients");
            eventually.accept(() -> {
                // Only a client that is active is listed.
                consumer.poll(Duration.ofMillis(100));
                assertThat(consumer.assignment()).isNotEmpty();
                assertThat(browser.text("#clients")).contains(CLIENT);
            });
            checkWith(PRINCIPAL);
            check("transactions", GROUP, TOPIC);
            check("groups", GROUP);
            check("group?id=" + GROUP, CLIENT, TOPIC);
            producer.commitTransaction();
        }
    }

    private void checkPagesOfAccess(Path password) {
        String acl = "acl create --operation read --principal " + PRINCIPAL;
        tidemark(acl + " --topic production.payments.*");
        tidemark(acl + " --deny --host 2001:db8:85a3:1f00::/56 --topic " + TOPIC);
        tidemark("user create " + GROUP + " --password-file " + password);
        check("acls", PRINCIPAL, TOPIC);
        check("users", GROUP, "SCRAM-SHA-512");
        check("readers?topic=" + TOPIC, "not enforced", "no from 2001:db8:85a3:1f00::/56", "yes from other hosts");
    }

    private void check(String page, String... texts) {
        open(page);
        checkWith(texts);
    }

    private void checkWith(String... texts) {
        awaitText("#page", texts);
        browser.run("document.querySelectorAll('details').forEach(each => each.open = true)");
        rules.check();
    }
}
