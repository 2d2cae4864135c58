package io.tidemark.cli.perf;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.SystemClock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark perf consume}. */
@Command(
        name = "consume",
        description = {"Measure consumer throughput from the start of a topic.", "Ctrl-C prints the results so far."},
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark perf consume load --records 1000000",
            "  tidemark perf consume load --records 1000000 --warm-up 100000 -o json"
        })
final class PerfConsume implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Parameters(paramLabel = "TOPIC", description = "topic to read")
    private String topic = "";

    @Option(
            names = "--records",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "records to measure; default ${DEFAULT-VALUE}")
    private long records;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "0",
            description = "warm-up records, excluded from the results; default ${DEFAULT-VALUE}")
    private long warmUp;

    @Option(
            names = "--rack",
            paramLabel = "RACK",
            description = "read from in-sync followers in this rack, where there are any; default: from leaders")
    private String rack = "";

    @Override
    public Integer call() {
        if (records < 1 || warmUp < 0) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--records must be at least 1, and --warm-up must not be negative");
        }
        Metadata.Topic found = new TopicLookup(cluster, "cannot read topic " + topic).find(topic);
        Output out = output.output();
        Measurement measurement = new Measurement(new SystemClock(), records, out);
        try (Progress shown = progress.start(progress.mode(out), "read", measurement::sample);
                Consumer consumer = Tidemark.consumer(
                        ConsumerConfig.of(cluster.bootstrap()).withRack(rack), cluster.tls(), cluster.tokens())) {
            shown.onInterrupt(measurement::tell);
            assign(consumer, found);
            measure(() -> consumer.poll(cluster.timeout()), measurement, warmUp, records);
            shown.end();
            measurement.tell();
        }
        return measurement.failed() == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private void assign(Consumer consumer, Metadata.Topic found) {
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        List<TopicPartition> partitions = found.partitions().keySet().stream()
                .map(number -> new TopicPartition(topic, number))
                .toList();
        consumer.offsetsAt(partitions, LogPosition.EARLIEST, cluster.timeout())
                .forEach((partition, offset) -> offsets.put(partition.partition(), offset));
        consumer.assignAll(topic, found.topicId(), offsets);
    }

    /** Measures at least {@code records} after exactly {@code warmUp}. An empty poll ends it, and what is missing has failed. */
    static void measure(Supplier<List<ConsumerRecord>> poll, Measurement measurement, long warmUp, long records) {
        List<ConsumerRecord> last = read(poll, measurement, warmUp);
        long surplus = measurement.done() - warmUp;
        measurement.begin();
        if (surplus >= 0) {
            count(last.subList(last.size() - (int) surplus, last.size()), measurement);
            read(poll, measurement, records);
        }
        measurement.fail(Math.max(0, records - measurement.done()));
    }

    /** Reads until {@code wanted} records are counted or a poll is empty; answers the last poll. */
    private static List<ConsumerRecord> read(
            Supplier<List<ConsumerRecord>> poll, Measurement measurement, long wanted) {
        List<ConsumerRecord> polled = List.of();
        while (measurement.done() < wanted) {
            polled = poll.get();
            if (polled.isEmpty()) {
                break;
            }
            count(polled, measurement);
        }
        return polled;
    }

    private static void count(List<ConsumerRecord> polled, Measurement measurement) {
        measurement.read(
                polled.size(), polled.stream().mapToLong(PerfConsume::sizeBytes).sum());
    }

    private static long sizeBytes(ConsumerRecord record) {
        ByteBuffer value = record.record().value();
        return value == null ? 0 : value.remaining();
    }
}
