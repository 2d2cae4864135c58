package io.tidemark.chaos.schedule;

import io.tidemark.chaos.cluster.ClusterPlan;
import io.tidemark.chaos.cluster.FakeTime;
import io.tidemark.chaos.model.AutopilotPlan;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.GroupPlan;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.OtherClientsPlan;
import io.tidemark.chaos.model.QueuePlan;
import io.tidemark.chaos.model.Racks;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.Throttled;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.chaos.nemesis.Nemesis;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that is needed to make a run again: {@code schedule.json}.
 *
 * @param durationMs the workload runs at least so long
 * @param recordsPerSecond of all producers together
 * @param client native if the file does not name one
 * @param groups whether consumer groups read the topics too
 * @param transactions whether transactional clients run too
 * @param otherClients whether the clients of other libraries run too
 * @param quotas whether byte quotas are set and changed meanwhile
 * @param queues whether a queue reads the topics too
 * @param mirrorRounds those of a second cluster that mirrors the first, played at the same time; null without one
 */
public record Schedule(
        Scenario scenario,
        long seed,
        long durationMs,
        int recordsPerSecond,
        ClusterPlan cluster,
        List<Round> rounds,
        ClientKind client,
        boolean groups,
        boolean transactions,
        boolean otherClients,
        boolean quotas,
        boolean queues,
        @Nullable List<Round> mirrorRounds) {
    /** Copies the list; throws {@link IllegalArgumentException} for a cluster on which the scenario cannot show its point. */
    public Schedule {
        Objects.requireNonNull(scenario, "unknown scenario");
        Objects.requireNonNull(cluster, "cluster");
        if (scenario == Scenario.BAD_DISK_NEW_FOLLOWER && cluster.disks() == ClusterPlan.DiskKind.MOUNTED) {
            throw new IllegalArgumentException(scenario
                    + " needs --disks injected: truncating a log succeeds on a file system that is really full");
        }
        if (!cluster.hasStore() && nemeses(rounds).anyMatch(Nemesis::needsStore)) {
            throw new IllegalArgumentException("faults of the store need --tiering");
        }
        if (cluster.spares() == 0 && nemeses(rounds).anyMatch(Nemesis::needsAutopilot)) {
            throw new IllegalArgumentException("only --autopilot adds broker-loss and broker-join");
        }
        if (mirrorRounds == null && nemeses(rounds).anyMatch(Nemesis::needsMirror)) {
            throw new IllegalArgumentException("faults of a link need --mirror");
        }
        if (mirrorRounds != null) {
            if (client == ClientKind.KAFKA
                    || groups
                    || queues
                    || transactions
                    || otherClients
                    || quotas
                    || cluster.hasStore()) {
                throw new IllegalArgumentException(
                        "--mirror excludes --client kafka, --groups, --queues, --transactions, --other-clients, --quotas and --tiering");
            }
            if (cluster.network() != ClusterPlan.NetworkKind.PROXY) {
                throw new IllegalArgumentException("--mirror needs --network proxy");
            }
            mirrorRounds = List.copyOf(mirrorRounds);
        }
        rounds = List.copyOf(rounds);
        client = Objects.requireNonNullElse(client, ClientKind.NATIVE);
    }

    /** The same with a workload on another client. */
    public Schedule withClient(ClientKind other) {
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                cluster,
                rounds,
                other,
                groups,
                transactions,
                otherClients,
                quotas,
                queues,
                mirrorRounds);
    }

    /** The same with consumer groups, and with some faults aimed at their coordinators. */
    public Schedule withGroups() {
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                cluster.withDefaults(GroupPlan.BROKER_CONFIGS),
                RandomMix.aimAtCoordinators(rounds),
                client,
                true,
                transactions,
                otherClients,
                quotas,
                queues,
                mirrorRounds);
    }

    /** The same with a queue, and with some faults aimed at its coordinator. */
    public Schedule withQueues() {
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                cluster.withDefaults(GroupPlan.BROKER_CONFIGS).withDefaults(QueuePlan.BROKER_CONFIGS),
                RandomMix.aimAtCoordinators(rounds),
                client,
                groups,
                transactions,
                otherClients,
                quotas,
                true,
                mirrorRounds);
    }

    /** The same with transactional clients. */
    public Schedule withTransactions() {
        ClusterPlan configured = cluster.withDefaults(GroupPlan.BROKER_CONFIGS);
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                configured,
                rounds,
                client,
                groups,
                true,
                otherClients,
                quotas,
                queues,
                mirrorRounds);
    }

    /** The same with the clients of other libraries. */
    public Schedule withOtherClients() {
        ClusterPlan configured =
                cluster.withDefaults(GroupPlan.BROKER_CONFIGS).withDefaults(OtherClientsPlan.BROKER_CONFIGS);
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                configured,
                rounds,
                client,
                groups,
                transactions,
                true,
                quotas,
                queues,
                mirrorRounds);
    }

    /** The same with the autopilot on, and with brokers that are lost for good and replaced. */
    public Schedule withAutopilot() {
        int cycles = Turnover.cycles(durationMs);
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                cluster.withSpares(cycles),
                Turnover.addTo(rounds, cycles, seed),
                client,
                groups,
                transactions,
                otherClients,
                quotas,
                queues,
                mirrorRounds);
    }

    /** The same with quotas. */
    public Schedule withQuotas() {
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                cluster,
                rounds,
                client,
                groups,
                transactions,
                otherClients,
                true,
                queues,
                mirrorRounds);
    }

    /** The same with faults of the store beside the others. */
    public Schedule withStoreFaults() {
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                cluster,
                RandomMix.addStoreFaults(rounds, seed),
                client,
                groups,
                transactions,
                otherClients,
                quotas,
                queues,
                mirrorRounds);
    }

    /**
     * The same with a mirror, and with a mix of these nemeses at each cluster in place of its rounds. The source's network carries the
     * link, and the mirror's operator pauses it.
     */
    public Schedule withMirror(List<Nemesis> nemeses) {
        if (!Nemesis.withMirror().containsAll(nemeses) || nemeses.stream().allMatch(Nemesis::needsMirror)) {
            throw new IllegalArgumentException(
                    "--mirror needs a nemesis of the clusters, and takes only " + Nemesis.withMirror());
        }
        List<Nemesis> atSource =
                nemeses.stream().filter(each -> each != Nemesis.MIRROR_PAUSE).toList();
        List<Nemesis> atMirror = nemeses.stream()
                .filter(each -> each == Nemesis.MIRROR_PAUSE || !each.needsMirror())
                .toList();
        Duration duration = Duration.ofMillis(durationMs);
        return new Schedule(
                scenario,
                seed,
                durationMs,
                recordsPerSecond,
                cluster,
                RandomMix.draw(atSource, seed, duration),
                client,
                groups,
                transactions,
                otherClients,
                quotas,
                queues,
                RandomMix.draw(atMirror, ~seed, duration));
    }

    /** Whether the brokers must run under libfaketime for one of its faults. */
    public boolean needsFakeTime() {
        return nemeses(rounds).anyMatch(Nemesis::needsFakeTime);
    }

    private static Stream<Nemesis> nemeses(List<Round> rounds) {
        return rounds.stream().flatMap(round -> round.faults().stream()).map(Fault::nemesis);
    }

    /** What the checks and the report need to know of it. */
    public RunInfo info() {
        Map<String, String> settings = new TreeMap<>(cluster.brokerConfigs());
        settings.put("brokers", Integer.toString(cluster.brokers()));
        settings.put("zookeepers", Integer.toString(cluster.zookeepers()));
        if (cluster.racks() > 0) {
            settings.put(Racks.SETTING, Integer.toString(cluster.racks()));
        }
        if (cluster.spares() > 0) {
            settings.putAll(AutopilotPlan.SETTINGS);
        }
        if (cluster.secure()) {
            settings.put(RunInfo.SECURE, "on");
        }
        if (cluster.beside() != null) {
            settings.put(RunInfo.BESIDE, cluster.beside());
        }
        if (needsFakeTime()) {
            settings.put(FakeTime.SETTING, "on");
        }
        if (quotas) {
            settings.put(Throttled.SETTING, "on");
        }
        if (mirrorRounds != null) {
            settings.putAll(MirrorPlan.SOURCE_SETTINGS);
        }
        settings.put("network", cluster.network().name().toLowerCase(Locale.ROOT));
        settings.put("disks", cluster.disks().name().toLowerCase(Locale.ROOT));
        settings.put("client", client.name().toLowerCase(Locale.ROOT));
        WorkloadPlan workload = scenario.workload(WorkloadPlan.of(cluster.brokers(), client)
                .withRate(recordsPerSecond)
                .withGroups(groups)
                .withQueues(queues)
                .withTransactions(transactions)
                .withOtherClients(otherClients));
        return new RunInfo(scenario.toString(), seed, durationMs, settings, workload, scenario.promises());
    }
}
