package io.tidemark.mirror.check;

import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorCheck.Estimate;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.util.Map;
import java.util.SortedMap;

/** How much the copy stores and how long it takes, against how long the source keeps its records. What producers add meanwhile is not counted. */
record Forecast(Inspection inspection, SortedMap<String, TopicCheck.Kept> topics, LogSample sample) {
    /** A mirror is behind by so much whenever a broker restarts, however short its first copy is. */
    private static final double LEAST_LAG_MS = 60_000;

    /** Adds its findings. */
    Estimate judge() {
        double all = 0;
        double largest = 0;
        double disk = 0;
        double largestOnDisk = 0;
        double bucket = 0;
        boolean isKnown = true;
        for (Map.Entry<TopicPartition, LogSample.Log> each : sample.logs().entrySet()) {
            double bytes = each.getValue().bytes();
            judgeSize(each.getKey(), each.getValue());
            isKnown &= bytes >= 0;
            TopicCheck.Kept kept = topics.get(each.getKey().topic());
            boolean isTiered = kept != null && kept.isTieredHere();
            double onDisk =
                    kept != null && isTiered ? Math.min(bytes * kept.localShare(), (double) kept.localBytes()) : bytes;
            all += bytes;
            largest = Math.max(largest, bytes);
            disk += onDisk * inspection.replicationFactor();
            largestOnDisk = Math.max(largestOnDisk, onDisk);
            bucket += isTiered ? bytes : 0;
        }
        double seconds = isKnown ? seconds(all, largest) : -1;
        judgeRetention(seconds);
        return isKnown
                ? new Estimate(
                        (long) all, (long) disk, (long) bucket, (long) largestOnDisk, sample.bytesPerSecond(), (long)
                                Math.ceil(seconds))
                : Estimate.UNKNOWN;
    }

    private void judgeSize(TopicPartition name, LogSample.Log log) {
        if (log.bytes() < 0) {
            inspection.findings().addPartition(Verdict.UNKNOWN, Area.SIZE, "its size is not known", name);
        } else if (!log.isExact()) {
            String text = "its size is inferred from its offsets"
                    + (log.isTiered ? ", since it is tiered at the source" : "");
            inspection.findings().addPartition(Verdict.UNKNOWN, Area.SIZE, text, name);
        }
    }

    /** As if each pair of brokers copied at the measured rate. A partition has one connection. */
    private double seconds(double all, double largest) {
        if (all == 0 || sample.bytesPerSecond() < 0) {
            return all == 0 ? 0 : -1;
        }
        long throttle = inspection.link().bytesPerSecond();
        double rate = throttle > 0 ? Math.min(throttle, sample.bytesPerSecond()) : sample.bytesPerSecond();
        int pairs = Math.min(
                inspection.target().room().brokers(),
                inspection.metadata().brokers().size());
        return Math.max(all / Math.max(1, pairs), largest) / rate;
    }

    private void judgeRetention(double seconds) {
        Findings findings = inspection.findings();
        if (seconds < 0) {
            findings.add(Verdict.UNKNOWN, Area.RETENTION, "how long the copy takes: a size or the speed is not known");
            return;
        }
        double copyMs = seconds * 1_000;
        double lagMs = Math.max(copyMs, LEAST_LAG_MS);
        for (String topic : inspection.newTopics()) {
            TopicCheck.Kept kept = topics.get(topic);
            if (kept == null) {
                findings.addTopic(Verdict.UNKNOWN, Area.RETENTION, "its settings are not known", topic);
                continue;
            }
            if (2 * lagMs > kept.tombstoneMs()) {
                findings.addTopic(
                        copyMs > Math.max(LEAST_LAG_MS, (double) kept.tombstoneMs())
                                ? Verdict.BLOCKER
                                : Verdict.WARNING,
                        Area.RETENTION,
                        "delete.retention.ms is short for this copy: a compacted mirror stops if it is behind by more; raise it at the source",
                        topic);
            }
            if (2 * lagMs > kept.retentionMs()) {
                findings.addTopic(
                        Verdict.WARNING,
                        Area.RETENTION,
                        "retention.ms is short for this copy: the source may delete records before they are copied; raise it there",
                        topic);
            }
        }
    }
}
