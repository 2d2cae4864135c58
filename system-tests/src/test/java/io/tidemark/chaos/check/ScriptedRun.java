package io.tidemark.chaos.check;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.HealthVerdict;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.ProcessExit;
import io.tidemark.chaos.model.Promises;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.history.Action;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.Phase;
import io.tidemark.history.ReadRecords;
import io.tidemark.history.RecordedClient;
import io.tidemark.history.SendMode;
import io.tidemark.history.Step;
import io.tidemark.history.Step.Send;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.Placeholder;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Writes the folder of a one-minute run of two brokers that never took place. Left alone, it passes. */
public final class ScriptedRun {
    public static final Host ONE = new Host(Host.Role.BROKER, 1);
    public static final Host TWO = new Host(Host.Role.BROKER, 2);
    public static final Promises SHORT = Promises.STANDARD.with(Promises.Minimum.NONE);
    static final List<Integer> BOTH = List.of(1, 2);

    private static final WorkloadPlan PLAN = WorkloadPlan.of(2);
    private static final long STORED_END = 10;

    public final RunFolder folder;
    public final Recording recording;
    private final ManualClock clock = new ManualClock();
    private final RecordedClient producer;
    private final RecordedClient consumer;
    private final List<Long> log = new ArrayList<>();
    private long lastValue;
    private int partitionEpoch;

    public ScriptedRun(Path directory, Promises promises) throws IOException {
        this(directory, promises, Map.of());
    }

    ScriptedRun(Path directory, Promises promises, Map<String, String> settings) throws IOException {
        folder = new RunFolder(directory);
        recording = Recording.begin(folder, new RunInfo("scripted", 7, 60_000, settings, PLAN, promises), clock);
        producer = new RecordedClient(recording.history(), 0, 2);
        consumer = new RecordedClient(recording.history(), 1, 2);
        for (Host broker : List.of(ONE, TWO)) {
            for (TopicPartition partition : PLAN.partitions()) {
                fill(broker, partition);
            }
            Files.writeString(folder.log(broker), "10:00 INFO  [main] Broker no ERROR here\n");
        }
    }

    public void pass(long ms) {
        clock.advance(Duration.ofMillis(ms));
    }

    /** One record is acknowledged at the end of the first partition. */
    public void send() {
        send(SendMode.STRICT, Phase.OK);
    }

    void send(SendMode mode, Phase outcome) {
        Send send = Send.of(0, ++lastValue);
        producer.invoke(Transfer.of(Action.Function.SEND, List.of(send)).under(mode));
        pass(1);
        Transfer placed =
                Transfer.of(Action.Function.SEND, List.of(send.at(log.size()))).under(mode);
        log.add(send.value());
        if (outcome == Phase.OK) {
            producer.ok(placed);
        } else {
            producer.info(placed, "another record timed out");
        }
    }

    /** A record of another cluster arrives at the end of the first partition. Later sends have higher values. */
    void copy(long value) {
        log.add(value);
        lastValue = value;
    }

    public void loseLastRecord() {
        log.remove(log.size() - 1);
    }

    /** A fault of one second, from now, that concerns the first partition. */
    public void fault(String nemesis, Host host, FaultSpan.Harm harm) {
        long beganNanos = recording.nowNanos();
        pass(1_000);
        recording.undone(
                new FaultSpan(nemesis, List.of(host), "of chaos-events-0", beganNanos, recording.nowNanos(), harm));
    }

    /** Both brokers say the same of all partitions. */
    public void sample(long pid, int leader, int leaderEpoch, List<Integer> isr, long highWatermark) {
        partitionEpoch++;
        List<Sample.Partition> partitions = IntStream.range(0, PLAN.partitions().size())
                .mapToObj(key -> new Sample.Partition(
                        key, leader, leaderEpoch, partitionEpoch, BOTH, isr, highWatermark, highWatermark, List.of()))
                .toList();
        BOTH.forEach(
                broker -> recording.sampled(new Sample(recording.nowNanos(), broker, pid, 1, partitions, Map.of())));
        pass(1);
    }

    /** Adds a segment of one record to a broker's files; offsets below 10 are committed. Answers the segment. */
    Path store(Host broker, String topic, long offset, int epoch, String value) throws IOException {
        return store(broker, new TopicPartition(topic, 0), offset, epoch, value);
    }

    private Path store(Host broker, TopicPartition name, long offset, int epoch, String value) throws IOException {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1_000, 1_000);
        builder.tryAppend(0, StandardCharsets.UTF_8.encode("key"), StandardCharsets.UTF_8.encode(value), List.of());
        ByteBuffer batch = builder.build(ProducerStamp.NONE);
        RecordBatch.at(batch, batch.position()).assign(offset, epoch);
        return write(broker, name, offset, batch);
    }

    /** A segment for each committed offset, so that a test can replace one. */
    private void fill(Host broker, TopicPartition name) throws IOException {
        for (long offset = 0; offset < STORED_END - 1; offset++) {
            write(broker, name, offset, new Placeholder(offset, offset, 0, 0).bytes());
        }
        store(broker, name, STORED_END - 1, 1, "last");
    }

    private Path write(Host broker, TopicPartition name, long offset, ByteBuffer batch) throws IOException {
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        Path partition = Files.createDirectories(folder.data(broker).resolve(name.toString()));
        return Files.write(partition.resolve("%020d.log".formatted(offset)), bytes);
    }

    /** Heals, recovers at once, drains and checks. */
    public RunVerdict finish() {
        recording.healed();
        send();
        sample(Long.MAX_VALUE, 1, Integer.MAX_VALUE, BOTH, STORED_END);
        return drain();
    }

    /** A consumer gives up what it has, is assigned the first partition, and gets the records at these offsets. */
    void read(Action.Start start, long... offsets) {
        for (List<Integer> keys : List.of(List.<Integer>of(), List.of(0))) {
            Action assignment =
                    new Action.Assignment(Action.Via.ASSIGN, keys, keys.isEmpty() ? Action.Start.KEPT : start);
            consumer.invoke(assignment);
            consumer.ok(assignment);
        }
        ReadRecords records = ReadRecords.of(
                0,
                offsets,
                LongStream.of(offsets).map(offset -> log.get((int) offset)).toArray());
        consumer.invoke(Transfer.of(Action.Function.POLL, List.of(new Step.Asked())));
        consumer.ok(Transfer.of(Action.Function.POLL, List.of(new Step.Poll(List.of(records)))));
    }

    /** {@code cluster health} reports these kinds of problem now. */
    void health(String... problems) {
        recording.judged(new HealthVerdict(recording.nowNanos(), recording.nowNanos(), List.of(problems)));
        pass(1);
    }

    RunVerdict drain() {
        health();
        read(Action.Start.FINAL_READ, LongStream.range(0, log.size()).toArray());
        recording.history().note(Recording.DRAINED, List.of());
        List.of(ONE, TWO).forEach(broker -> recording.exited(new ProcessExit(broker, recording.nowNanos(), 143, true)));
        return check();
    }

    RunVerdict check() {
        recording.close();
        return RunCheck.check(folder);
    }
}
