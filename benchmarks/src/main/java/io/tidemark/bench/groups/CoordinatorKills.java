package io.tidemark.bench.groups;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartitionInfo;

/** Kills the brokers in turn. Each coordinates one stable group of each protocol. */
final class CoordinatorKills {
    private static final Duration COMMIT_PAUSE = Duration.ofMillis(50);
    /** Longer than the heartbeat interval of either protocol, after which a member knows of a rebalance. */
    private static final Duration AFTERMATH = Duration.ofSeconds(6);

    private final Testbed testbed;
    private final Consumer<Figure> report;
    private final String system;
    /** Both by the id of the broker that coordinates them, less one. */
    private final List<Group> classic = new ArrayList<>();

    private final List<Group> consumer = new ArrayList<>();
    private final Map<Integer, Long> nextKillNs = new HashMap<>();

    private record Group(String name, List<Member> members) {
        Stream<MemberHistory> histories() {
            return members.stream().map(Member::checked);
        }

        boolean isStable() {
            return histories().allMatch(each -> each.partitions() == Testbed.TOPIC_PARTITIONS / 2 && each.commits() > 0)
                    && histories().map(MemberHistory::generation).distinct().count() == 1;
        }

        boolean hasResumed() {
            return histories().allMatch(each -> each.resumedNs().isPresent());
        }

        /** Of the slower member. */
        double millisSince(long killNs) {
            long resumedNs = histories()
                    .mapToLong(each -> each.resumedNs().orElseThrow())
                    .max()
                    .orElseThrow();
            return (resumedNs - killNs) / 1e6;
        }

        int rebalances() {
            return histories().mapToInt(MemberHistory::rebalances).max().orElseThrow();
        }
    }

    CoordinatorKills(Testbed testbed, Consumer<Figure> report, String system) {
        this.testbed = testbed;
        this.report = report;
        this.system = system;
    }

    void measure(int kills) throws Exception {
        List<TopicPartitionInfo> partitions = testbed.offsetsPartitions();
        for (int broker = 1; broker <= Testbed.BROKERS; broker++) {
            int preferred = broker;
            int partition = partitions.stream()
                    .filter(each -> each.replicas().getFirst().id() == preferred)
                    .findFirst()
                    .orElseThrow()
                    .partition();
            classic.add(join(partition, "classic"));
            consumer.add(join(partition, "consumer"));
        }
        for (int i = 0; i < kills; i++) {
            kill(1 + i % Testbed.BROKERS);
        }
        Member.stop(all().flatMap(group -> group.members().stream()).toList());
    }

    private Group join(int partition, String protocol) {
        String name = GroupNames.first(partition, protocol);
        return new Group(
                name,
                Stream.generate(() -> Member.start(testbed, name, protocol, COMMIT_PAUSE))
                        .limit(2)
                        .toList());
    }

    private void kill(int broker) throws Exception {
        Group ofClassic = classic.get(broker - 1);
        Group ofConsumer = consumer.get(broker - 1);
        testbed.sleepUntil(nextKillNs.getOrDefault(broker, testbed.clock.monotonicNs()));
        testbed.balance();
        testbed.await("stable groups", 100, () -> all().allMatch(Group::isStable));
        testbed.await(
                "broker " + broker + " to coordinate its groups",
                100,
                () -> testbed.coordinator(ofClassic.name()) == broker
                        && testbed.coordinator(ofConsumer.name()) == broker);
        // Members that are still looking for a coordinator that has moved must not be charged to the kill.
        mark();
        awaitCommits();

        long killNs = testbed.clock.monotonicNs();
        testbed.brokers.kill(broker);
        mark();
        nextKillNs.put(broker, killNs + testbed.brokers.betweenDeaths().toNanos());
        awaitCommits();
        long resumedNs = testbed.clock.monotonicNs();
        report(GroupRow.CLASSIC_FAILOVER, ofClassic.millisSince(killNs));
        report(GroupRow.CONSUMER_FAILOVER, ofConsumer.millisSince(killNs));

        testbed.brokers.restart(broker);
        testbed.awaitInSync();
        testbed.sleepUntil(resumedNs + AFTERMATH.toNanos());
        report(
                GroupRow.CLASSIC_REBALANCES,
                classic.stream().mapToInt(Group::rebalances).sum());
        report(
                GroupRow.CONSUMER_REBALANCES,
                consumer.stream().mapToInt(Group::rebalances).sum());
    }

    private void mark() {
        long nowNs = testbed.clock.monotonicNs();
        all().flatMap(Group::histories).forEach(history -> history.mark(nowNs));
    }

    private void awaitCommits() throws Exception {
        testbed.await("every member to commit", 50, () -> all().allMatch(Group::hasResumed));
    }

    private Stream<Group> all() {
        return Stream.concat(classic.stream(), consumer.stream());
    }

    private void report(GroupRow row, double value) {
        report.accept(new Figure(row, system, value));
    }
}
