package io.tidemark.sim.queue;

import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.queue.internal.HeldRecord;
import io.tidemark.client.queue.internal.QueueMember;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.model.ErrorCode;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.client.QueueCalls;
import io.tidemark.sim.client.SimClientTransport;
import io.tidemark.sim.plan.QueuePlan;
import java.time.Duration;
import java.util.List;

/** A worker on the client's own {@link QueueMember}. */
final class NativeWorker extends Worker implements QueueMember.Owner {
    private static final Duration METADATA_MAX_AGE = Duration.ofSeconds(1);
    private static final int LONGEST_DELAY_MS = 500;

    private final QueueMember member;

    NativeWorker(SimQueue queue, QueueChecks checks, QueuePlan.Worker plan) {
        super(queue, checks, plan);
        QueueCalls calls =
                new QueueCalls(queue.site.network(), life.threads(), host -> new CheckedPort(queue, checks, host));
        ClusterClient cluster = new ClusterClient(
                new ClusterClient.Settings(queue.site.bootstrap(), METADATA_MAX_AGE, RetryRules.DEFAULT),
                life.runtime(),
                new SimClientTransport(queue.site, life.threads(), calls));
        QueueMember.Settings settings = new QueueMember.Settings(
                SimQueue.NAME,
                List.copyOf(queue.topics),
                "w" + plan.id(),
                random.oneIn(4) ? 500 : 1 << 20,
                Duration.ofMillis(3L * queue.settings.lockMs() / 2),
                random.oneIn(2));
        member = new QueueMember(settings, cluster, new GroupCalls(cluster), this);
    }

    @Override
    String memberId() {
        return member.memberId();
    }

    @Override
    void start() {
        member.start();
        member.demand(plan.maxRecords());
    }

    @Override
    void leave() {
        member.leave(() -> after(0, this::die));
    }

    @Override
    public void onRecords(List<HeldRecord> records) {
        List<Runnable> acknowledgements = records.stream().map(this::work).toList();
        after(workMs(), () -> {
            acknowledgements.forEach(Runnable::run);
            member.demand(plan.maxRecords());
        });
    }

    private Runnable work(HeldRecord held) {
        long offset = held.record().offset();
        RecordMark record = new RecordMark(
                offset,
                LogContents.text(held.record().key()),
                LogContents.text(held.record().value()));
        Acknowledgement.Type type = process(held.partition(), record, held.deliveries());
        boolean namesDelay = type == Acknowledgement.Type.RELEASE && !queue.isHealed && random.oneIn(2);
        int delayMs = namesDelay ? random.nextInt(LONGEST_DELAY_MS) : QueueWire.QUEUE_DELAY;
        return () -> member.acknowledge(held.hold(), QueueWire.AckType.valueOf(type.name()), delayMs, error -> {
            if (error == ErrorCode.NONE) {
                checks.onConfirmed(memberId(), held.partition(), new Acknowledgement(offset, offset, type));
            }
        });
    }

    /** Of all faults only a flipped bit may reach the application. */
    @Override
    public void onFailure(Reply.Failure<?> failure) {
        if (failure.error() != ErrorCode.CORRUPT_MESSAGE) {
            throw QueueRule.W8.violation("the poll of worker " + plan.id() + " throws " + failure);
        }
    }
}
