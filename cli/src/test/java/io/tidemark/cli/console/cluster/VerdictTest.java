package io.tidemark.cli.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.cli.Tidemark;
import io.tidemark.cli.console.Clusters;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.view.Status;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterHealth.Kind;
import io.tidemark.client.admin.ClusterHealth.Problem;
import io.tidemark.client.net.Metadata;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class VerdictTest {
    private static final List<Outage> SECOND_DOWN = List.of(new Outage(2, false));

    @Test
    void shouldStayHealthyWithAWarning() {
        ClusterHealth health =
                new ClusterHealth(new TreeMap<>(), List.of(), List.of(Clusters.problem(Kind.LISTENER_MISSING, 1)));

        Verdict verdict = Verdict.of(health, Metadata.NONE, List.of());

        assertThat(verdict.status()).isEqualTo(Status.good("Healthy"));
        assertThat(verdict.groups())
                .extracting(Verdict.Group::status)
                .containsExactly(Status.warning("Listener missing"));
    }

    @Test
    void shouldNotSayHealthyBesideABrokerThatIsDown() {
        Verdict verdict = Verdict.of(Clusters.health(), Metadata.NONE, SECOND_DOWN);

        assertThat(verdict.status()).isEqualTo(Status.warning("Needs attention"));
        assertThat(verdict.groups()).flatExtracting(Verdict.Group::examples).containsExactly("broker 2 is down");
    }

    @Test
    void shouldNotAdviseToEmptyABrokerThatTheAutopilotHasEmptied() {
        ClusterHealth health =
                new ClusterHealth(new TreeMap<>(), List.of(), List.of(Clusters.problem(Kind.BROKER_GONE, 2)));

        Verdict verdict = Verdict.of(health, Metadata.NONE, SECOND_DOWN);

        assertThat(verdict.status()).isEqualTo(Status.warning("Needs attention"));
        assertThat(verdict.groups()).extracting(Verdict.Group::status).containsExactly(Status.warning("Broker gone"));
    }

    @Test
    void shouldPutALostBrokerFirstAndOnceAndBoundTheRest() {
        Problem[] problems = Stream.concat(
                        IntStream.range(0, 2_000).mapToObj(i -> Clusters.problem(Kind.OFFLINE, "orders/" + i)),
                        Stream.of(Clusters.problem(Kind.BROKER_MISSING, 2)))
                .toArray(Problem[]::new);

        Verdict verdict = Verdict.of(Clusters.health(problems), Metadata.NONE, SECOND_DOWN);

        assertThat(verdict.summary()).startsWith("2,001 problems");
        assertThat(verdict.groups())
                .extracting(
                        group -> group.status().text(),
                        group -> group.examples().size(),
                        Verdict.Group::more)
                .containsExactly(tuple("Broker down", 1, ""), tuple("Partition offline (2,000)", 3, "1,997"));
    }

    @Test
    void shouldAdviseOnlyCommandsThatCanBeTyped() {
        Problem[] all =
                Stream.of(Kind.values()).map(kind -> Clusters.problem(kind, 2)).toArray(Problem[]::new);
        CommandLine tidemark = Tidemark.commandLine();

        assertThat(Verdict.of(Clusters.health(all), Metadata.NONE, List.of()).groups())
                .extracting(group -> group.advice().command())
                .filteredOn(command -> !command.isEmpty())
                .isNotEmpty()
                .allSatisfy(command ->
                        tidemark.parseArgs(command.replace("tidemark ", "").split(" ", -1)));
    }

    @Test
    void shouldNameALostBrokerAsTheCauseOfItsPartitionsProblems() {
        ClusterHealth health = Clusters.withoutSecondBroker(142);

        Verdict verdict = Verdict.of(health, health.newestMetadata().orElseThrow(), SECOND_DOWN);

        assertThat(verdict.summary()).isEqualTo("Broker 2 is down, which affects 142 partitions.");
        assertThat(verdict.groups())
                .extracting(group -> group.status().text())
                .containsExactly("Broker down", "As a result: Replica out of sync (142)");
    }
}
