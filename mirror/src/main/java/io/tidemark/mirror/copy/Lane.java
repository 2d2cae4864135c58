package io.tidemark.mirror.copy;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.mirror.MirrorStatus;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.EventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** One thread that copies, with its share of the broker's mirrors. Its methods may be called on any thread. */
final class Lane {
    private static final int REPORTS_PER_CALL = 500;

    private final CopyEnvironment environment;
    private final EventLoops.Loop loop;
    private final Function<String, Throttle> throttles;

    /** Changed on the loop only. */
    private final Map<TopicPartition, MirroredReplica> replicas = new ConcurrentSkipListMap<>();

    private final SortedMap<String, LinkCopier> copiers = new TreeMap<>();

    Lane(CopyEnvironment environment, int number, Function<String, Throttle> throttles) {
        this.environment = environment;
        this.loop = environment.loops().open(MirroredReplicas.LOOP + "-" + number);
        this.throttles = throttles;
        loop.scheduleEvery(environment.settings().times().tick(), this::tick);
    }

    void onRole(Partition partition, PartitionState state) {
        loop.execute(() -> begin(partition, state));
    }

    Stream<MirrorStatus> statuses() {
        return replicas.values().stream().filter(replica -> !replica.isOver()).map(MirroredReplica::status);
    }

    void close() {
        loop.execute(() -> {
            copiers.values().forEach(LinkCopier::close);
            loop.close();
        });
    }

    private void begin(Partition partition, PartitionState state) {
        MirroredReplica before = replicas.get(partition.partition());
        MirroredReplica replica = new MirroredReplica(environment, partition, state);
        if (replica.isOver() || (before != null && !before.isOver())) {
            return;
        }
        replicas.put(replica.name(), replica);
        LinkCopier copier = copiers.get(replica.link());
        if (copier == null) {
            environment.links().apply(replica.link()).ifPresent(this::open);
        } else if (replica.copies()) {
            copier.locate(replica);
        }
    }

    private void open(MirrorLink link) {
        LinkCopier copier = new LinkCopier(environment, loop, link, throttles.apply(link.name()));
        copiers.put(link.name(), copier);
        long nowNs = environment.clock().monotonicNs();
        for (MirroredReplica replica : replicas.values()) {
            if (replica.copies() && replica.link().equals(link.name())) {
                if (replica.copy().step() != PartitionCopy.Step.LOCATE
                        && replica.copy().report().isEmpty()) {
                    replica.copy().retry("the link has changed", nowNs);
                }
                copier.locate(replica);
            }
        }
    }

    private void tick() {
        long nowNs = environment.clock().monotonicNs();
        replicas.values().removeIf(MirroredReplica::isOver);
        SortedMap<String, Optional<MirrorLink>> links = new TreeMap<>();
        List<MirrorReport> reports = new ArrayList<>();
        for (MirroredReplica replica : replicas.values()) {
            Optional<MirrorLink> link = links.computeIfAbsent(replica.link(), environment.links());
            replica.guarded(() -> replica.tick(link, reports, nowNs));
        }
        for (int from = 0; from < reports.size(); from += REPORTS_PER_CALL) {
            environment
                    .controller()
                    .accept(List.copyOf(reports.subList(from, Math.min(reports.size(), from + REPORTS_PER_CALL))));
        }
        follow(links);
    }

    /** @param links those that the lane's mirrors name */
    private void follow(SortedMap<String, Optional<MirrorLink>> links) {
        for (String name : List.copyOf(copiers.keySet())) {
            LinkCopier copier = Objects.requireNonNull(copiers.get(name));
            if (links.getOrDefault(name, Optional.empty())
                    .filter(copier::serves)
                    .isPresent()) {
                copier.tick();
            } else {
                copier.close();
                copiers.remove(name);
            }
        }
        links.values().stream()
                .flatMap(Optional::stream)
                .filter(link -> !copiers.containsKey(link.name()))
                .forEach(this::open);
    }
}
