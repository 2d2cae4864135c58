package io.tidemark.cli.mirror;

import io.tidemark.cli.support.Survey;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The link {@code old}, as broker 1 reports it. Broker 2 does not respond, if it leads anything. */
public final class LinkFixture {
    private final SortedMap<TopicPartition, BrokerMirrors.Partition> partitions = new TreeMap<>();
    private final List<MirrorStatus> statuses = new ArrayList<>();
    private final List<BrokerMirrors.Problem> problems = new ArrayList<>();

    /** Adds the topic's next partition. */
    public LinkFixture partition(String topic, int leader, MirrorState.Mode mode, String reason, long skipped) {
        partitions.put(
                next(topic),
                new BrokerMirrors.Partition(
                        leader, 1, new MirrorState(mode, "old", new UUID(0, 0), 0, -1, -1, skipped, -1, reason)));
        return this;
    }

    /** Adds one that broker 1 reports; it waits if it has a reason. */
    public LinkFixture reported(
            String topic, int leader, String reason, long committed, long sourceEnd, int ageSeconds) {
        MirrorStatus.State state = reason.isEmpty() ? MirrorStatus.State.COPYING : MirrorStatus.State.WAITING;
        statuses.add(new MirrorStatus(
                next(topic), "old", state, reason, committed, sourceEnd, Duration.ofSeconds(ageSeconds), 0));
        return partition(topic, leader, MirrorState.Mode.COPYING, "", 0);
    }

    public LinkFixture problem(String kind, String subject, String message) {
        problems.add(new BrokerMirrors.Problem("old", kind, subject, message));
        return this;
    }

    public LinkSurvey survey() {
        MirrorLink link = new MirrorLink("old", "source-id", MirrorLink.Scope.of(".*"), 5_000_000, false);
        BrokerMirrors first = new BrokerMirrors(1, new TreeMap<>(Map.of("old", link)), partitions, statuses, problems);
        SortedMap<Integer, String> silent = new TreeMap<>();
        if (partitions.values().stream().anyMatch(each -> each.leader() == 2)) {
            silent.put(2, "timed out");
        }
        return LinkSurvey.of(first, new Survey<>(new TreeMap<>(Map.of(1, first)), silent));
    }

    private TopicPartition next(String topic) {
        return new TopicPartition(topic, (int) partitions.keySet().stream()
                .filter(each -> each.topic().equals(topic))
                .count());
    }
}
