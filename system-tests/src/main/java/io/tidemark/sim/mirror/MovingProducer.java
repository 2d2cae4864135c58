package io.tidemark.sim.mirror;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Acks;
import io.tidemark.record.ProducerStamp;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.mirror.Writable.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An application that writes one batch at a time. When it is pointed at another cluster, it repeats there what was not acknowledged. */
final class MovingProducer {
    private static final int LONGEST_PAUSE_MS = 140;
    private static final int MOST_RECORDS = 3;
    private static final int KEYS = 5;
    private static final int TOMBSTONE_ONE_IN = 6;
    private static final int END_ONE_IN = 3;

    private final SimWorld world;
    private final Settings settings;
    private final Supplier<Writable> cluster;
    private final LongConsumer onNewId;
    private final SeededRandomness random;
    private final ClientHistory history;
    private ClientHistory.Writer writer;
    private ProducerStamp next = ProducerStamp.NONE;
    private @Nullable ProducedBatch pending;
    private int written;
    private int acknowledged;
    private boolean isRunning;
    private boolean isStopping;
    private boolean flushes;

    /** What it is promised. */
    enum Kind {
        /** acks=1, without retries. */
        PLAIN,
        IDEMPOTENT,
        /** It writes its markers itself, and nothing in a cluster that takes none. */
        TRANSACTIONAL
    }

    /** @param name begins its values */
    record Settings(String name, Kind kind, int partition, boolean sendsTombstones) {}

    MovingProducer(
            SimWorld world,
            Settings settings,
            Supplier<Writable> cluster,
            LongConsumer onNewId,
            ClientHistory history) {
        this.world = world;
        this.settings = settings;
        this.cluster = cluster;
        this.onNewId = onNewId;
        this.history = history;
        this.writer = history.newWriter(settings.partition, settings.kind == Kind.PLAIN ? Acks.LEADER : Acks.ALL);
        this.random = world.fork("producer/" + settings.name);
    }

    void start() {
        isRunning = true;
        isStopping = false;
        flushes = false;
        pause();
    }

    /** It aborts its transaction, and keeps what is pending. */
    void stop() {
        isStopping = true;
    }

    /** Once it is idle: it repeats what is pending until it knows the outcome. */
    void flush() {
        isRunning = true;
        flushes = true;
        pause();
    }

    int sent() {
        return written;
    }

    int acknowledged() {
        return acknowledged;
    }

    boolean isIdle() {
        return !isRunning;
    }

    private void pause() {
        var _ = world.scheduler().schedule(Duration.ofMillis(1L + random.nextInt(LONGEST_PAUSE_MS)), this::step);
    }

    private void step() {
        Writable target = cluster.get();
        boolean isTransactional = settings.kind == Kind.TRANSACTIONAL;
        if (isTransactional && !target.takesMarkers()) {
            isRunning = false;
        } else if (isStopping && !(flushes && pending != null)) {
            end(target);
        } else if (settings.kind != Kind.PLAIN && next.producerId() < 0) {
            target.newProducerId(this::onId);
        } else {
            ProducedBatch batch = pending == null ? draw() : pending;
            writer.produce(target, batch, outcome -> onOutcome(batch, outcome));
        }
    }

    private void end(Writable target) {
        if (settings.kind != Kind.TRANSACTIONAL || next.producerId() < 0) {
            isRunning = false;
            return;
        }
        writer.produce(target, ProducedBatch.marker(false, next, world.clock().wallMs()), outcome -> {
            isRunning = outcome != Outcome.ACKNOWLEDGED;
            if (isRunning) {
                pause();
            }
        });
    }

    private void onId(OptionalLong id) {
        id.ifPresent(found -> {
            onNewId.accept(found);
            writer = history.newWriter(settings.partition, Acks.ALL);
            next = new ProducerStamp(found, (short) 0, 0);
        });
        pause();
    }

    private ProducedBatch draw() {
        long nowMs = world.clock().wallMs();
        boolean isTransactional = settings.kind == Kind.TRANSACTIONAL;
        if (isTransactional && random.oneIn(END_ONE_IN)) {
            return ProducedBatch.marker(!random.oneIn(END_ONE_IN), next, nowMs);
        }
        List<RecordMark> records = new ArrayList<>();
        for (int left = 1 + random.nextInt(MOST_RECORDS); left > 0; left--) {
            boolean isTombstone = settings.sendsTombstones && random.oneIn(TOMBSTONE_ONE_IN);
            records.add(new RecordMark(
                    records.size(), "k" + random.nextInt(KEYS), isTombstone ? null : settings.name + written));
            written++;
        }
        return ProducedBatch.of(
                isTransactional ? ProducedBatch.Kind.TRANSACTIONAL : ProducedBatch.Kind.PLAIN, next, nowMs, records);
    }

    private void onOutcome(ProducedBatch batch, Outcome outcome) {
        acknowledged += outcome == Outcome.ACKNOWLEDGED && !batch.isMarker()
                ? batch.records().size()
                : 0;
        boolean isFirstAttempt = pending == null;
        pending = outcome == Outcome.UNKNOWN && settings.kind != Kind.PLAIN ? batch : null;
        if (outcome == Outcome.OUT_OF_ORDER) {
            next = ProducerStamp.NONE;
        } else if (isFirstAttempt && next.producerId() >= 0 && !batch.isMarker()) {
            next = new ProducerStamp(
                    next.producerId(),
                    next.producerEpoch(),
                    next.baseSequence() + batch.records().size());
        }
        if (pending != null && settings.kind == Kind.TRANSACTIONAL && !isFirstAttempt) {
            // Its coordinator aborts a transaction that gets no further.
            pending = ProducedBatch.marker(false, next, world.clock().wallMs());
        }
        pause();
    }
}
