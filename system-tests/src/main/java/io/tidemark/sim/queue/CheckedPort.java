package io.tidemark.sim.queue;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.Acquired;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.share.ShareFeature;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.queue.OffsetHistory.Ack;
import io.tidemark.sim.queue.OffsetHistory.Delivery;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** One member's connection to a broker process: the checks see each request and response. */
final class CheckedPort implements SharePort {
    final ProcessThreads server;

    private final SimQueue queue;
    private final QueueChecks checks;
    private final SharePort real;
    private String member = "";

    CheckedPort(SimQueue queue, QueueChecks checks, SimHost host) {
        this.queue = queue;
        this.checks = checks;
        this.server = Objects.requireNonNull(host.threads());
        this.real = host.running().broker().feature(ShareFeature.class).api();
    }

    @Override
    public Cancellable exchange(Caller caller, SharePort.Request request, Consumer<SharePort.Result> callback) {
        Exchange exchange = new Exchange(request, server, queue);
        member = exchange.member();
        checks.onArrived(exchange);
        request.acknowledgements()
                .forEach((id, all) -> all.forEach(said -> {
                    queue.note(
                            () -> member + " tells broker " + server.id() + " of " + checks.nameOf(id) + ": " + said);
                    histories(id, said).forEach(history -> history.acks.add(new Ack(exchange, said, leaderEpoch(id))));
                }));
        if (request.epoch() == CLOSE) {
            queue.hangUps.put(member, Long.MAX_VALUE);
        }
        return real.exchange(caller, request, result -> {
            onResult(exchange, result);
            callback.accept(result);
        });
    }

    @Override
    public void onClosed(Object connection) {
        queue.note(() -> "broker " + server.id() + " loses a connection of " + member);
        queue.hangUps.merge(member, queue.tick(), Math::max);
        real.onClosed(connection);
    }

    private void onResult(Exchange exchange, SharePort.Result result) {
        require(exchange.isOpen(), QueueRule.W8, "a second response", exchange);
        exchange.responded = queue.tick();
        exchange.respondedMs = queue.nowMs();
        List<PartitionId> reported =
                result.partitions().stream().map(SharePort.Part::partition).toList();
        boolean isWhole = result.error() != ErrorCode.NONE
                || reported.containsAll(exchange.request.acknowledgements().keySet());
        require(isWhole, QueueRule.W8, "no outcome of an acknowledgement", exchange);
        for (SharePort.Part part : result.partitions()) {
            queue.note(() -> "response to " + exchange + " for " + checks.nameOf(part.partition()) + ": "
                    + part.acquired() + ", errors " + part.acknowledgeError() + " and " + part.fetchError());
            onOutcome(exchange, part);
            LogContents.marks(part.batches())
                    .forEach(batch -> batch.records().forEach(record -> onRecord(exchange, part, record)));
        }
        checkSize(
                exchange,
                result.partitions().stream()
                        .flatMap(part -> part.acquired().stream())
                        .toList());
    }

    private void checkSize(Exchange exchange, List<Acquired> ranges) {
        long records = ranges.stream()
                .mapToLong(range -> range.last() - range.first() + 1)
                .sum();
        SharePort.Fetch fetch = exchange.request.fetch();
        require(
                fetch == null ? records == 0 : (!fetch.isExact() || records <= fetch.maxRecords()),
                QueueRule.W7,
                "more records than it asked for",
                exchange);
        boolean hasLastAttempt =
                ranges.stream().anyMatch(range -> range.deliveries() >= queue.settings.deliveryLimit());
        require(!hasLastAttempt || records == 1, QueueRule.W7, "other records beside a last attempt", exchange);
    }

    private void onOutcome(Exchange exchange, SharePort.Part part) {
        List<OffsetHistory> histories =
                exchange.request.acknowledgements().getOrDefault(part.partition(), List.of()).stream()
                        .flatMap(said -> histories(part.partition(), said))
                        .toList();
        PartError error = part.acknowledgeError();
        if (error == null) {
            for (OffsetHistory history : histories) {
                Ack ack = history.acks.stream()
                        .filter(each -> each.exchange.equals(exchange))
                        .findFirst()
                        .orElseThrow();
                ack.isConfirmed = true;
                checks.later(() -> deliveries(part.partition()).checkConfirmed(history, ack));
            }
        } else if (error.error() == ErrorCode.INVALID_RECORD_STATE) {
            queue.count(QueueCoverage.REFUSED);
            histories.forEach(history -> history.acks.removeIf(ack -> ack.exchange.equals(exchange)));
            checks.later(() -> deliveries(part.partition()).checkRefused(histories, exchange));
        }
    }

    private void onRecord(Exchange exchange, SharePort.Part part, RecordMark record) {
        DeliveryChecks deliveries = deliveries(part.partition());
        for (Acquired range : part.acquired()) {
            if (range.first() <= record.offset() && record.offset() <= range.last()) {
                Delivery delivery = new Delivery(exchange, record, range.deliveries(), leaderEpoch(part.partition()));
                deliveries.at(record.offset()).deliveries.add(delivery);
                queue.count(exchange.isNative() ? QueueCoverage.NATIVE_DELIVERIES : QueueCoverage.KAFKA_DELIVERIES);
                checks.later(() -> deliveries.check(delivery));
            }
        }
    }

    private Stream<OffsetHistory> histories(PartitionId id, Acknowledgement said) {
        return LongStream.rangeClosed(said.first(), said.last()).mapToObj(deliveries(id)::at);
    }

    private DeliveryChecks deliveries(PartitionId id) {
        return checks.of(checks.nameOf(id)).deliveries;
    }

    private int leaderEpoch(PartitionId id) {
        return queue.cluster
                .partitionOf(server.id(), checks.nameOf(id))
                .map(replica -> replica.view().leaderEpoch())
                .orElse(-1);
    }

    private void require(boolean holds, QueueRule rule, String otherwise, Exchange exchange) {
        if (!holds) {
            checks.later(() -> {
                throw rule.violation(exchange + " gets " + otherwise);
            });
        }
    }
}
