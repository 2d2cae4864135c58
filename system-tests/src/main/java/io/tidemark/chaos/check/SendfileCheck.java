package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.Sample;
import io.tidemark.chaos.model.TierPlan;
import io.tidemark.chaos.model.WorkloadPlan;
import java.util.List;
import java.util.Map;

/** Whether large reads took the path that ships: brokers fall back to copies without a word. Pure. */
record SendfileCheck(RunInfo run, long sentBytes) {
    /** With so many records for each broker, a partition of {@link WorkloadPlan#EVENTS} is large enough for a file range. */
    private static final int RECORDS_PER_BROKER = 3_000;

    static SendfileCheck of(RunInfo run, List<Sample> samples) {
        return new SendfileCheck(
                run,
                Sample.counters(samples)
                        .getOrDefault(Sample.SENDFILE_BYTES, 0.0)
                        .longValue());
    }

    /** For a run whose final read is over. */
    Finding finding(long acknowledged) {
        return Finding.of(
                "sendfile-unused",
                "Kafka's consumers read whole segments, and no byte was sent from a file",
                sentBytes == 0 && isExpected(acknowledged)
                        ? List.of(Example.of(Example.NO_TIME, Sample.SENDFILE_BYTES + " is 0 on all brokers"))
                        : List.of());
    }

    /** For the verdict. */
    Map<String, Long> counts() {
        return run.workload().usesKafka() ? Map.of("bytes", sentBytes) : Map.of();
    }

    /** Segments that are compacted, or rolled every few seconds, stay too small. What TLS encrypts is always copied. */
    private boolean isExpected(long acknowledged) {
        WorkloadPlan plan = run.workload();
        return plan.client() == ClientKind.KAFKA
                && plan.producers().contains(ProducerKind.IDEMPOTENT)
                && !plan.topicConfigs().containsKey("segment.ms")
                && !run.isSecure()
                && !TierPlan.isOn(run.settings())
                && acknowledged >= (long) RECORDS_PER_BROKER * plan.brokers();
    }
}
