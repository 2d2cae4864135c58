package io.tidemark.server.plain;

import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.TopicLookup;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.queue.internal.HeldRecord;
import io.tidemark.client.queue.internal.Hold;
import io.tidemark.client.queue.internal.QueueMember;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.grpc.plain.Plain;
import io.tidemark.server.grpc.plain.QueuePort;
import java.time.Duration;
import java.util.List;

/** The client's member of a queue, for one caller. Lives on the plain API's loop. */
final class ClusterWorker implements QueuePort.Worker {
    private static final Duration JOIN_CHECK_PERIOD = Duration.ofSeconds(1);

    private final List<String> topics;
    private final EventLoop loop;
    private final QueuePort.Events events;
    private final TopicLookup lookup;
    private final QueueMember member;
    private Cancellable joinCheck = () -> {};
    private int topicsFound;
    private boolean isLeaving;

    ClusterWorker(QueuePort.Selection selection, ClusterClient cluster, GroupCalls calls, QueuePort.Events events) {
        this.topics = List.copyOf(selection.topics());
        this.loop = cluster.loop();
        this.events = events;
        this.lookup = new TopicLookup(cluster);
        this.member = new QueueMember(
                new QueueMember.Settings(
                        selection.group(),
                        topics,
                        selection.clientId(),
                        selection.maxBytes(),
                        selection.ackTimeout(),
                        false),
                cluster,
                calls,
                new Owner());
    }

    /** The topics are looked up first, so that a wrong name creates no queue. */
    @Override
    public void start() {
        topics.forEach(topic -> lookup.find(topic, this::onTopic));
    }

    private void onTopic(TopicLookup.Found found) {
        if (isLeaving) {
            return;
        }
        if (found instanceof TopicLookup.Found.Missing missing) {
            events.onFailure(Plain.Failure.read(missing.error(), missing.message()));
        } else if (++topicsFound == topics.size()) {
            joinCheck = loop.scheduleEvery(JOIN_CHECK_PERIOD, this::failIfUnableToJoin);
            member.start();
            events.onDeliveries(List.of());
        }
    }

    /** The member would retry for ever, and the caller would not learn why nothing comes. */
    private void failIfUnableToJoin() {
        if (member.epoch() == 0 && !member.lastProblem().isEmpty()) {
            events.onFailure(Plain.Failure.read(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE, "cannot join the queue: " + member.lastProblem()));
        }
    }

    @Override
    public void demand(int maxRecords) {
        member.demand(maxRecords);
    }

    @Override
    public void leave(Runnable done) {
        isLeaving = true;
        joinCheck.cancel();
        lookup.close();
        member.leave(done);
    }

    private QueuePort.Receipt receipt(Hold hold) {
        return (outcome, delayMs, done) -> member.acknowledge(
                hold, QueueWire.AckType.valueOf(outcome.name()), delayMs.orElse(QueueWire.QUEUE_DELAY), done);
    }

    private final class Owner implements QueueMember.Owner {
        @Override
        public void onRecords(List<HeldRecord> records) {
            events.onDeliveries(records.stream()
                    .map(each -> new QueuePort.Delivery(
                            each.partition(), each.record(), each.deliveries(), receipt(each.hold())))
                    .toList());
        }

        @Override
        public void onFailure(Reply.Failure<?> failure) {
            events.onFailure(Plain.Failure.read(failure.error(), failure.message()));
        }
    }
}
