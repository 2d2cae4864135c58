package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The autopilot's rebuilds and holds on real processes. The disk of the temporary directory must be less than 85 % full. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class AutopilotRepairIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private PilotedCluster cluster;
    private CommandLine tidemark;

    @BeforeEach
    void start() {
        tidemark = CommandLine.inThisJvm(directory);
        cluster = new PilotedCluster(directory);
        cluster.shortenTimes();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldRebuildAGoneBrokerAndThenRestartAndRestoreWithoutIt() throws IOException {
        cluster.createTopics(2);
        cluster.run("config set cluster autopilot.mode=repair");
        until("it has settled", () -> cluster.holds().isEmpty());
        Metadata before = cluster.metadata();
        Map<Integer, Long> held = new TreeMap<>();
        before.brokers().forEach((id, broker) -> held.put(id, bytesOn(broker)));

        long killedNs = System.nanoTime();
        int gone = cluster.killOne();
        awaitCopying();
        Duration began = Duration.ofNanos(System.nanoTime() - killedNs);
        until(
                "three copies are in sync",
                () -> cluster.partitions().values().stream()
                        .allMatch(each ->
                                each.isr().size() == 3 && !each.replicas().contains(gone)));

        Metadata after = cluster.metadata();
        long lost = Objects.requireNonNull(held.get(gone));
        long copied = after.brokers().values().stream()
                .mapToLong(
                        broker -> BrokerMetrics.sum(broker, "tidemark_reassignment_throttled_bytes_total{dir=\"in\""))
                .sum();
        System.out.printf(
                "copying began %d ms after the kill; %d bytes copied for %d lost%n", began.toMillis(), copied, lost);
        assertThat(began)
                .isBetween(
                        PilotedCluster.GONE,
                        PilotedCluster.GONE.plus(PilotedCluster.SETTLE).plusSeconds(15));
        assertThat(copied).isBetween(lost * 9 / 10, lost * 11 / 10);

        // The controllers that follow never count as far as this.
        cluster.run("config set cluster autopilot.broker.gone.ms=3600000");
        cluster.run("broker can-stop " + after.controllerId());
        assertThat(cluster.restartAll(tidemark))
                .containsExactlyElementsOf(after.brokers().keySet());
        cluster.restoreZooKeeper();
        after.brokers().keySet().forEach(id -> cluster.dev(tidemark, "restart " + id));
        cluster.requireWhole();
    }

    @Test
    void shouldKeepEveryCopyAndResumeWritesWhenASecondBrokerDiesDuringTheRebuild() {
        cluster.createTopics(1, 2);
        cluster.run("config set cluster autopilot.mode=repair");
        int gone = cluster.killOne();
        awaitCopying();

        int second = cluster.killOne();

        until("writes stop", () -> cluster.partitions().values().stream().anyMatch(Metadata.Partition::isUnderMinIsr));
        Map<TopicPartition, Set<Integer>> onceInSync = new TreeMap<>();
        until("both survivors have every partition, and no move is left", () -> {
            Map<TopicPartition, Metadata.Partition> now = cluster.partitions();
            now.forEach((name, state) -> {
                Set<Integer> copies = onceInSync.computeIfAbsent(name, same -> new TreeSet<>());
                state.isr().stream().filter(id -> id != gone && id != second).forEach(copies::add);
                assertThat(state.replicas()).as("%s", name).containsAll(copies);
            });
            return now.values().stream()
                    .allMatch(each -> each.isr().size() == 2 && each.replicas().size() == 3);
        });
        cluster.requireWhole();
    }

    @Test
    void shouldCopyNothingDuringAnUpgradeARollingRestartAndARestore() throws IOException {
        leaveBrokerFourEmpty();
        CommandLine newer = cluster.anotherBuild();

        cluster.dev(newer, "restart 1");
        cluster.run("config set cluster autopilot.mode=on");
        until(
                "only the versions hold it",
                () -> cluster.holds().equals(List.of("versions")) && fillIs(AutopilotStatus.State.HELD));
        cluster.restartAll(newer);
        cluster.restartAll(newer);
        assertThat(cluster.admin.listReassignments().join()).isEmpty();

        cluster.restoreZooKeeper();
        List.of(1, 2, 3).forEach(id -> cluster.dev(newer, "restart " + id));
        until("only the restore holds it", () -> cluster.holds().equals(List.of("restore")));
        assertThat(cluster.admin.listReassignments().join()).isEmpty();

        cluster.dev(newer, "restart 4");
        awaitCopying();
        cluster.requireWhole();
    }

    @Test
    void shouldGiveWayToTheCommandsOfThisReleaseAndTheLast() {
        List<CommandLine> versions = List.of(tidemark, new CommandLine(Release.THIRD.distribution(), directory));
        cluster.createTopics(2);
        cluster.run("config set cluster autopilot.mode=repair autopilot.throttle.bytes.per.second=1000");
        int gone = cluster.killOne();
        awaitCopying();
        ReassignmentStatus rebuild = cluster.admin.listReassignments().join().get(0);
        cluster.run("reassign pause --hard " + rebuild.id());
        versions.forEach(each -> assertThat(
                        each.execute(cluster.words("reassign status")).toString())
                .contains("there is no reassignment"));
        PartitionMove first = rebuild.moves().get(0).move();
        String target = first.to().stream().map(String::valueOf).collect(Collectors.joining(","));
        Path plan = directory.resolve("plan.json");

        versions.get(1)
                .run(cluster.words(
                        "reassign plan move min2/" + first.partition().partition() + "=" + target + " -f " + plan));
        versions.get(1).run(cluster.words("reassign apply --yes --wait -f " + plan));
        assertThat(cluster.partitions().values()).anyMatch(Metadata.Partition::isReassigning);
        cluster.run("broker decommission " + gone + " --yes --wait");

        cluster.run("reassign verify");
        assertThat(cluster.partitions().values())
                .allMatch(each -> each.replicas().size() == 3 && each.isr().size() == 3);
        cluster.requireWhole();
    }

    private void until(String what, Callable<Boolean> condition) {
        try {
            await(what)
                    .atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofMillis(250))
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "waited in vain until " + what + ": " + cluster.status() + " " + cluster.partitions(), e);
        }
    }

    private void leaveBrokerFourEmpty() {
        cluster.admin.drainBroker(4).join();
        cluster.createTopics(2);
        cluster.admin.undrainBroker(4).join();
        cluster.run("config set cluster autopilot.mode=advise");
        until("a fill is advised", () -> cluster.holds().isEmpty() && fillIs(AutopilotStatus.State.ADVISED));
    }

    private boolean fillIs(AutopilotStatus.State state) {
        return cluster.status().duties().stream().anyMatch(each -> each.duty() == Duty.FILL && each.state() == state);
    }

    private void awaitCopying() {
        until(
                "a copy begins",
                () -> cluster.partitions().values().stream().anyMatch(Metadata.Partition::isReassigning));
    }

    private long bytesOn(Metadata.Broker broker) {
        return cluster.admin.describeReplicas(broker.client()).join().replicas().stream()
                .mapToLong(BrokerReplicas.Replica::bytesToCopy)
                .sum();
    }
}
