package io.tidemark.chaos.workload;

import static io.tidemark.chaos.model.TierPlan.TRIMMED;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.TierEvent;
import io.tidemark.chaos.model.TierEvent.TierType;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Writes to one tiered partition, trims it, and asks for its log start, one call after the other on a thread of its own. The logs of the
 * other clients all start at offset 0, so only here parts expire.
 */
public final class TrimWorkload implements AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REST = Duration.ofMillis(200);
    private static final int RECORDS_PER_TRIM = 25;

    /** Such a trim goes to the log end, and so beyond the tier end. */
    private static final int WHOLE_TRIM_ONE_IN = 5;

    private final Recording recording;
    private final List<Endpoint> bootstrap;
    private final Admin admin;
    private final Random random;
    private final Thread thread = new Thread(this::run, "chaos-trims");
    private volatile boolean stopping;

    // Confined to the thread, and then to the one that has joined it.
    private long start;
    private long end;

    /** Starts nothing yet. */
    public TrimWorkload(Recording recording, List<Endpoint> bootstrap) {
        this.recording = recording;
        this.bootstrap = bootstrap;
        this.admin = Tidemark.admin(
                new Admin.Settings(bootstrap, CALL_TIMEOUT),
                recording.login(Account.TRIMMER).tls());
        this.random = new Random(recording.info().seed());
    }

    /** Does nothing in a run without a store; else the topic must exist. */
    public void start() {
        if (isWanted()) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** After the final heal: stops, and reads the partition from its log start. What does not finish shows in the verdict. */
    public void drain() {
        stopping = true;
        Duration limit = Duration.ofMillis(recording.info().promises().recoveryMs());
        if (isWanted() && Pause.until(() -> !thread.isAlive() && askForStart(), limit)) {
            try (ConsumerClient consumer =
                    ConsumerClient.open(ClientKind.NATIVE, bootstrap, recording.login(Account.CONSUMER), "")) {
                consumer.assign(new TreeMap<>(Map.of(TRIMMED, start)));
                if (Pause.until(() -> readsToEnd(consumer), limit)) {
                    record(TierType.AT_END, consumer.position(TRIMMED), "");
                }
            }
        }
    }

    @Override
    public void close() {
        stopping = true;
        thread.interrupt();
        admin.close();
    }

    private boolean isWanted() {
        return TierPlan.isOn(recording.info().settings());
    }

    private void run() {
        ProducerConfig config = ProducerConfig.of(bootstrap)
                .withTimes(new ProducerConfig.Times(
                        Duration.ZERO, ProducerClient.REQUEST_TIMEOUT, ProducerClient.DELIVERY_TIMEOUT, CALL_TIMEOUT));
        try (Producer producer =
                Tidemark.producer(config, recording.login(Account.PRODUCER).tls())) {
            for (long number = 1; !stopping; number++) {
                send(producer, number);
                if (number % RECORDS_PER_TRIM == 0) {
                    trim();
                }
                askForStart();
                Pause.rest(REST);
            }
        } catch (RuntimeException e) {
            if (!stopping) {
                recording.history().note(Recording.CLIENT_ERROR, List.of(e.toString()));
            }
        }
    }

    private void send(Producer producer, long number) {
        try {
            answer(producer.send(ProducerRecord.of(TRIMMED.topic(), null, Payloads.of(number))))
                    .ifPresent(sent -> {
                        end = sent.offset() + 1;
                        record(TierType.ACKNOWLEDGED, sent.offset(), Long.toString(number));
                    });
        } catch (TidemarkException notTaken) {
            // A send that gets no metadata in time throws, where one without a response fails its future.
            if (notTaken.error() != ErrorCode.REQUEST_TIMED_OUT) {
                throw notTaken;
            }
        }
    }

    private void trim() {
        long offset = random.nextInt(WHOLE_TRIM_ONE_IN) == 0 ? end : start + Math.max(0, end - start) / 3;
        record(TierType.TRIMMING, offset, "");
        answer(admin.deleteRecords(TRIMMED, offset)).ifPresent(done -> record(TierType.TRIMMED, offset, ""));
    }

    private boolean askForStart() {
        Optional<Long> told = answer(admin.listOffset(TRIMMED, Wire.LogPosition.EARLIEST));
        told.ifPresent(offset -> {
            start = offset;
            record(TierType.LOG_START, offset, "");
        });
        return told.isPresent();
    }

    private boolean readsToEnd(ConsumerClient consumer) {
        if (consumer.poll(REST) instanceof ConsumerClient.Records polled) {
            polled.records().forEach(read -> record(TierType.READ, read.offset(), Long.toString(read.value())));
        }
        OptionalLong highWatermark = consumer.highWatermark(TRIMMED);
        return highWatermark.isPresent() && consumer.position(TRIMMED) >= highWatermark.getAsLong();
    }

    private void record(TierType type, long offset, String detail) {
        recording.tiered(new TierEvent(recording.nowNanos(), type, TRIMMED.toString(), offset, detail));
    }

    /** Empty if the call failed or its outcome is unknown, as is usual among faults. */
    private static <T> Optional<T> answer(CompletableFuture<T> call) {
        return call.thenApply(Optional::of)
                .exceptionally(failure -> Optional.empty())
                .join();
    }
}
