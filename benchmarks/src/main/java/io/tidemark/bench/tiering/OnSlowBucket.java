package io.tidemark.bench.tiering;

import static io.tidemark.bench.tiering.Plan.TIDEMARK;

import io.tidemark.bench.compare.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** The rows of Tidemark alone, on S3's protocol. Broker 1 has all partitions. */
final class OnSlowBucket {
    private static final Duration DELAY = Duration.ofMillis(50);

    /** For a new reader to connect, and its read-ahead to grow. */
    private static final Duration LEAD = Duration.ofSeconds(1);

    private static final int TIMES = 10;
    private static final String SEGMENTS = "segment.bytes=" + (64 << 20);
    private static final String TIERED = "remote.storage.enable=true";

    private final Plan plan;
    private final Site site;
    private final SlowBucket bucket;
    private final long stepRecords;

    private record Window(double readerMibPerSecond, double tailP99Ms) {}

    OnSlowBucket(Plan plan, Site site, SlowBucket bucket) {
        this.plan = plan;
        this.site = site;
        this.bucket = bucket;
        this.stepRecords = (long) plan.historyMib() * Site.RECORDS_PER_MIB;
    }

    void run() throws ExecutionException, InterruptedException, IOException {
        Site.Topic local = site.create("local", 1, 1, List.of(SEGMENTS));
        site.produce(local, sent -> sent < stepRecords);
        Site.Topic history = site.create("history", 1, 1, List.of(SEGMENTS, TIERED, "local.retention.ms=1"));
        for (int step = 1; step <= TIMES; step++) {
            grow(history, step);
        }
        long endOffset = TIMES / 2 * stepRecords;
        site.awaitEviction(history, endOffset);
        try (TailProbe tail = new TailProbe(site, site.create("tail", 1, 1, List.of(TIERED)))) {
            measure(tail, history, endOffset, plan.warmUp().dividedBy(2));
            for (int round = 0; round < plan.rounds(); round++) {
                measureRound(round, tail, List.of(history, history, local), endOffset);
            }
        }
    }

    private void grow(Site.Topic history, int step) throws ExecutionException, InterruptedException, IOException {
        long requestsBefore = bucket.requests();
        long bytesBefore = bucket.putBytes();
        site.produce(history, sent -> sent < stepRecords);
        if (step == 1 || step >= TIMES - 1) {
            site.awaitUploads(history);
        }
        if (step == 1 || step == TIMES) {
            String row = "history " + step + "x: ";
            double uploadedGb = (double) (bucket.putBytes() - bytesBefore) / 1e9;
            plan.report(
                    row + "requests for each uploaded GB",
                    TIDEMARK,
                    (double) (bucket.requests() - requestsBefore) / uploadedGb);
            for (int i = 0; i < Math.min(3, plan.rounds()); i++) {
                plan.report(row + "live heap, MiB", TIDEMARK, (double) site.brokers.liveHeapBytes(1) / (1 << 20));
            }
        }
    }

    /** @param topics for the reader without the delay, for the one with it, and for the control */
    private void measureRound(int round, TailProbe tail, List<Site.Topic> topics, long endOffset) throws IOException {
        tail.start(plan.window());
        double aloneMs = tail.p99Ms();
        Window[] windows = new Window[topics.size()];
        for (int which : Plan.order(round, topics.size())) {
            bucket.delayBy(which == 1 ? DELAY : Duration.ZERO);
            windows[which] = measure(tail, topics.get(which), which == 2 ? stepRecords : endOffset, plan.window());
        }
        plan.report("sequential reader: MiB/s", TIDEMARK, windows[0].readerMibPerSecond());
        plan.report("sequential reader, 50 ms added: MiB/s", TIDEMARK, windows[1].readerMibPerSecond());
        plan.report(
                "sequential reader: with 50 ms to without (target 0.7)",
                TIDEMARK,
                windows[1].readerMibPerSecond() / windows[0].readerMibPerSecond());
        plan.report("tail reader alone: p99, ms", TIDEMARK, aloneMs);
        plan.report("tail reader beside it, 50 ms added: p99, ms", TIDEMARK, windows[1].tailP99Ms());
        plan.report("tail reader: p99 beside it to alone (target 2)", TIDEMARK, windows[1].tailP99Ms() / aloneMs);
        plan.report("control, a reader of local records: MiB/s", TIDEMARK, windows[2].readerMibPerSecond());
        plan.report("control, the tail reader beside that: p99, ms", TIDEMARK, windows[2].tailP99Ms());
    }

    private Window measure(TailProbe tail, Site.Topic topic, long endOffset, Duration window) throws IOException {
        try (Reader reader = new Reader(site, topic, endOffset)) {
            reader.readFor(LEAD);
            tail.start(window);
            return new Window(reader.readFor(window), tail.p99Ms());
        }
    }
}
