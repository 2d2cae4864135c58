package io.tidemark.sim.queue;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.Acquired;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.SharePort;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.RecordMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks in a drained queue that a release wakes a waiting fetch. Workers would not show that, since their next fetch takes the record. If
 * a late message moves a leader or a claim meanwhile, the probe shows nothing and is not counted.
 */
record WakeProbe(SimQueue queue, QueueChecks checks, SimHost leader) {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final int WAIT_MS = 10_000;
    private static final String FIRST = "first";
    private static final String SECOND = "second";

    void run(Calls calls) {
        calls.produce(SimQueue.JOBS, List.of(new RecordMark(0, null, "probe")), error -> {});
        acquired(send(FIRST, SharePort.OPEN, List.of())).ifPresent(this::handOver);
    }

    private void handOver(long offset) {
        List<SharePort.Result> waiting = send(SECOND, SharePort.OPEN, List.of());
        List<SharePort.Result> released =
                send(FIRST, 1, List.of(new Acknowledgement(offset, offset, Acknowledgement.Type.RELEASE, 0)));
        boolean isReleased = await(released).anyMatch(part -> part.acknowledgeError() == null);
        if (acquired(waiting).isPresent()) {
            queue.count(QueueCoverage.WAKES);
            checks.of(SimQueue.JOBS).deliveries.at(offset).deliveries.forEach(each -> each.isDecided = true);
            var _ = await(send(SECOND, 1, List.of(new Acknowledgement(offset, offset, Acknowledgement.Type.ACCEPT))));
        } else if (isReleased && !checks.unanswered().isEmpty()) {
            throw QueueRule.W8.violation(
                    "a fetch goes on waiting after the release of offset " + offset + " of " + SimQueue.JOBS);
        }
    }

    /** The request that opens the share session fetches. The result is added to the returned list. */
    private List<SharePort.Result> send(String member, int epoch, List<Acknowledgement> said) {
        PartitionId id = queue.idOf(SimQueue.JOBS);
        SharePort.Request request = new SharePort.Request(
                new SharePort.Member(SimQueue.NAME, member, this, true),
                epoch,
                said.isEmpty() ? new TreeMap<>() : new TreeMap<>(Collections.singletonMap(id, said)),
                epoch == SharePort.OPEN
                        ? new SharePort.Fetch(new TreeSet<>(List.of(id)), new TreeSet<>(), WAIT_MS, 1, 1, true)
                        : null);
        List<SharePort.Result> results = new ArrayList<>();
        if (leader.process() != null) {
            CheckedPort port = new CheckedPort(queue, checks, leader);
            var _ = port.server.schedule(
                    Duration.ofMillis(epoch),
                    () -> port.exchange(Caller.ANONYMOUS, request, result -> {
                        result.release().run();
                        results.add(result);
                    }));
        }
        return results;
    }

    private Optional<Long> acquired(List<SharePort.Result> results) {
        return await(results)
                .flatMap(part -> part.acquired().stream())
                .map(Acquired::first)
                .findFirst();
    }

    private Stream<SharePort.Part> await(List<SharePort.Result> results) {
        return queue.cluster.world().runUntil(() -> !results.isEmpty(), PATIENCE)
                ? results.getFirst().partitions().stream()
                : Stream.empty();
    }
}
