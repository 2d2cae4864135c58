package io.tidemark.sim.queue;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.Acquired;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.SharePort;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The share session of a {@link KafkaWorker} at one broker. Its acknowledgements go to no other, and are dropped with the share session. */
final class KafkaSession {
    private static final int MAX_WAIT_MS = 400;
    private static final int MAX_BYTES = 1 << 20;
    private static final int BACKOFF_MS = 50;
    private static final int LATEST_HANG_UP_MS = 200;

    private final KafkaWorker worker;
    private final SimHost broker;
    private SortedMap<PartitionId, List<Acknowledgement>> due = new TreeMap<>();
    private SortedSet<PartitionId> added = new TreeSet<>();
    private Connection connection = new Connection();
    private int epoch = SharePort.OPEN;
    private boolean isBusy;

    /** A response, without the broker's buffers. */
    private record Received(ErrorCode error, List<Piece> pieces) {}

    private record Piece(PartitionId id, boolean hasFailed, List<BatchMark> batches, List<Acquired> ranges) {}

    /** The broker's end, once a request has arrived. */
    private static final class Connection {
        private @Nullable CheckedPort port;
    }

    KafkaSession(KafkaWorker worker, SimHost broker) {
        this.worker = worker;
        this.broker = broker;
    }

    void poll() {
        SortedSet<PartitionId> wanted = worker.ledBy(broker.id());
        if (isBusy || !worker.isWorking() || (wanted.isEmpty() && due.isEmpty())) {
            return;
        }
        isBusy = true;
        boolean commits = !due.isEmpty() && (wanted.isEmpty() || worker.random.oneIn(3));
        send(epoch, due, commits ? null : fetch(wanted), this::onRecords);
        due = new TreeMap<>();
    }

    private SharePort.Fetch fetch(SortedSet<PartitionId> wanted) {
        SortedSet<PartitionId> adds = new TreeSet<>(wanted);
        adds.removeAll(added);
        SortedSet<PartitionId> forgets = new TreeSet<>(added);
        forgets.removeAll(wanted);
        added = wanted;
        return new SharePort.Fetch(adds, forgets, MAX_WAIT_MS, MAX_BYTES, worker.plan.maxRecords(), worker.isExact);
    }

    private void onRecords(List<Piece> pieces) {
        for (Piece piece : pieces) {
            piece.ranges().forEach(range -> process(piece, range));
            if (piece.hasFailed()) {
                worker.forgetLeader(piece.id(), broker.id());
            }
        }
        int workMs = due.isEmpty() ? BACKOFF_MS : worker.workMs();
        if (workMs > worker.queue.settings.lockMs() && !due.isEmpty() && worker.random.oneIn(2)) {
            worker.after(workMs / 2, () -> send(epoch, renewals(), null, none -> pollAfter(workMs / 2)));
        } else {
            pollAfter(workMs);
        }
    }

    private void process(Piece piece, Acquired range) {
        LongStream.rangeClosed(range.first(), range.last()).forEach(offset -> {
            Acknowledgement.Type type = piece.batches().stream()
                    .flatMap(batch -> Stream.ofNullable(batch.recordAt(offset)))
                    .findFirst()
                    .map(record -> worker.process(worker.checks.nameOf(piece.id()), record, range.deliveries()))
                    .orElse(Acknowledgement.Type.GAP);
            due.computeIfAbsent(piece.id(), id -> new ArrayList<>()).add(new Acknowledgement(offset, offset, type));
        });
    }

    private SortedMap<PartitionId, List<Acknowledgement>> renewals() {
        SortedMap<PartitionId, List<Acknowledgement>> renewals = new TreeMap<>(due);
        renewals.replaceAll((id, all) -> all.stream()
                .map(each -> new Acknowledgement(each.first(), each.last(), Acknowledgement.Type.RENEW))
                .toList());
        return renewals;
    }

    private void pollAfter(int delayMs) {
        worker.after(delayMs, () -> {
            isBusy = false;
            worker.findLeaders();
        });
    }

    private void send(
            int sentEpoch,
            SortedMap<PartitionId, List<Acknowledgement>> acknowledgements,
            SharePort.@Nullable Fetch fetch,
            Consumer<List<Piece>> onSuccess) {
        Connection used = connection;
        SharePort.Request request = new SharePort.Request(
                new SharePort.Member(SimQueue.NAME, worker.memberId(), used, false),
                sentEpoch,
                acknowledgements,
                fetch);
        worker.calls.<Received>send(
                MessageKind.KAFKA_FETCH, broker, (host, reply) -> serve(used, request, reply), received -> {
                    if (received == null || received.error() != ErrorCode.NONE) {
                        startOver();
                    } else if (worker.isWorking()) {
                        epoch++;
                        onSuccess.accept(received.pieces());
                    }
                });
    }

    private void serve(Connection used, SharePort.Request request, Consumer<Received> reply) {
        CheckedPort port = new CheckedPort(worker.queue, worker.checks, broker);
        used.port = port;
        var _ = port.exchange(Caller.ANONYMOUS, request, result -> {
            List<Piece> pieces = result.partitions().stream()
                    .map(part -> new Piece(
                            part.partition(),
                            part.fetchError() != null,
                            LogContents.marks(part.batches()),
                            part.acquired()))
                    .toList();
            result.release().run();
            reply.accept(new Received(result.error(), pieces));
        });
    }

    private void startOver() {
        disconnect();
        added.forEach(id -> worker.forgetLeader(id, broker.id()));
        added = new TreeSet<>();
        due = new TreeMap<>();
        epoch = SharePort.OPEN;
        pollAfter(BACKOFF_MS);
    }

    void close() {
        send(SharePort.CLOSE, due, null, none -> {});
    }

    /** The broker may notice it only after the next connection has opened a share session. */
    void disconnect() {
        Connection closed = connection;
        CheckedPort port = closed.port;
        connection = new Connection();
        if (port != null) {
            var _ = port.server.schedule(
                    Duration.ofMillis(worker.random.nextInt(LATEST_HANG_UP_MS)), () -> port.onClosed(closed));
        }
    }
}
