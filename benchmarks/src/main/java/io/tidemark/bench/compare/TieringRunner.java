package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Produce;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;

/** Runs the jobs of {@link Phase#TIERING}. Their topics stay, and retention keeps them small, so that no purge falls into a window. */
record TieringRunner(ClusterAdmin admin, Measurement measurement) {
    private static final int PARTITIONS = 3;
    private static final int PART_BYTES = 64 << 20;
    private static final String PART = Integer.toString(PART_BYTES);
    private static final Map<String, String> UNTIERED = Map.of("segment.bytes", PART, "retention.bytes", PART);
    private static final Map<String, String> TIERED = Map.of(
            "segment.bytes",
            PART,
            "remote.storage.enable",
            "true",
            "local.retention.bytes",
            PART,
            "retention.bytes",
            Integer.toString(8 * PART_BYTES));

    /** Runs a load for one window. */
    interface Measurement {
        Sample of(Produce load) throws IOException, InterruptedException;
    }

    /** Returns when no whole part is left to upload. */
    Sample run(Job job) throws IOException, InterruptedException {
        String topic = job.key();
        admin.create(topic, PARTITIONS, job == Job.TIERED ? TIERED : UNTIERED);
        Produce load = new Produce(topic, PARTITIONS, 1, job.shape(), 0, Long.MAX_VALUE);
        if (job != Job.TIERED) {
            return measurement.of(load);
        }
        long uploadedBefore = records(topic, OffsetSpec.latestTiered());
        long writtenBefore = records(topic, OffsetSpec.latest());
        Sample sample = measurement.of(load);
        long uploaded = records(topic, OffsetSpec.latestTiered());
        long written = records(topic, OffsetSpec.latest());
        // A part ends with a whole batch.
        long waiting =
                (long) PARTITIONS * (PART_BYTES + (1 << 20)) / job.shape().recordBytes();
        admin.awaitOffsets(topic, PARTITIONS, OffsetSpec.latestTiered(), written - waiting);
        Map<Metric, Double> values = new EnumMap<>(sample.values());
        values.put(Metric.UPLOADED_PERCENT, 100.0 * (uploaded - uploadedBefore) / (written - writtenBefore));
        return new Sample(sample.id(), values, sample.usage());
    }

    private long records(String topic, OffsetSpec upTo) throws IOException, InterruptedException {
        return admin.awaitOffsets(topic, PARTITIONS, upTo, 0);
    }
}
