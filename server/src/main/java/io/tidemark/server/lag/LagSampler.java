package io.tidemark.server.lag;

import io.tidemark.groups.GroupCoordinator;
import io.tidemark.model.Finding;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Keeps a recent {@link LagSample}, so that scrapes and the status page wait for no leader. Samples never overlap. Thread-safe. */
public final class LagSampler {
    private final GroupCoordinator coordinator;
    private final ClusterLags lags;
    private final EventLoop loop;
    private final Clock clock;
    private final OffsetsBeyondEnd beyondEnd = new OffsetsBeyondEnd();
    private volatile LagSample latest = LagSample.NONE;
    private volatile List<Finding> findings = List.of();

    /** @param loop whose end ends the sampling */
    public LagSampler(GroupCoordinator coordinator, ClusterLags lags, EventLoop loop, Clock clock) {
        this.coordinator = coordinator;
        this.lags = lags;
        this.loop = loop;
        this.clock = clock;
    }

    /** @param interval from the end of one sample to the start of the next; zero to take none */
    public void start(Duration interval) {
        if (!interval.isZero()) {
            loop.schedule(interval, () -> coordinator.survey(groups -> loop.execute(() -> sample(groups, interval))));
        }
    }

    public LagSample latest() {
        return latest;
    }

    /** The offsets that a sample has found beyond their partitions' ends, and that no commit has replaced. */
    public List<Finding> findings() {
        return findings;
    }

    private void sample(SortedMap<String, GroupCoordinator.Summary> groups, Duration interval) {
        List<Position> positions = new ArrayList<>();
        Map<String, List<QueueProgress>> queues = new HashMap<>();
        groups.forEach((id, group) -> {
            positions.addAll(Position.of(group.offsets()));
            if (group.queue() != null) {
                List<QueueProgress> started = QueueProgress.ofTotals(group.queue(), lags::topicId).stream()
                        .filter(QueueProgress::hasStarted)
                        .toList();
                started.forEach(each -> positions.add(each.position()));
                queues.put(id, started);
            }
        });
        lags.measure(positions, found -> {
            latest = LagSample.of(clock.wallMs(), interval, groups, queues, found);
            findings = beyondEnd.find(groups, found, lags::mirror, lags::hasFutureEpoch);
            start(interval);
        });
    }
}
