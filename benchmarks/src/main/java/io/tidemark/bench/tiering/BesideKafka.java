package io.tidemark.bench.tiering;

import static io.tidemark.bench.tiering.Plan.TIDEMARK;

import io.tidemark.bench.compare.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** The rows in which both systems run, in turn, with their stores in a directory. */
final class BesideKafka {
    private static final String PART_BYTES = Integer.toString(64 << 20);
    private static final int READ_PARTITIONS = 50;
    private static final int READ_SEGMENT_MIB = 4;

    private final Plan plan;
    private final Site tidemark;
    private final Site kafka;

    private record Variant(Site site, Site.Topic topic, boolean isTiered) {}

    BesideKafka(Plan plan, Site tidemark, Site kafka) {
        this.plan = plan;
        this.tidemark = tidemark;
        this.kafka = kafka;
    }

    void produce() throws ExecutionException, InterruptedException {
        // Kafka uploads segments, so they are as large as Tidemark's parts.
        List<String> local = List.of("segment.bytes=" + PART_BYTES, "retention.bytes=" + PART_BYTES);
        List<String> tiered = List.of(
                "segment.bytes=" + PART_BYTES,
                "remote.storage.enable=true",
                "local.retention.bytes=" + PART_BYTES,
                "retention.bytes=" + (512 << 20));
        List<Variant> variants = List.of(
                new Variant(tidemark, tidemark.create("produce-local", 3, 3, local), false),
                new Variant(tidemark, tidemark.create("produce-tiered", 3, 3, tiered), true),
                new Variant(kafka, kafka.create("produce-tiered", 3, 3, tiered), true));
        for (Variant variant : variants) {
            produceFor(
                    variant,
                    variant.site() == kafka ? plan.warmUp() : plan.warmUp().dividedBy(2));
            if (variant.isTiered()) {
                variant.site().awaitUploads(variant.topic());
            }
        }
        for (int round = 0; round < plan.rounds(); round++) {
            double[] rates = new double[variants.size()];
            for (int which : Plan.order(round, variants.size())) {
                rates[which] = measure(variants.get(which));
            }
            plan.report("produce: tiered to untiered (target 0.85)", TIDEMARK, rates[1] / rates[0]);
            plan.report("produce: tiered to Kafka's (target 1)", TIDEMARK, rates[1] / rates[2]);
        }
    }

    private double measure(Variant variant) throws ExecutionException, InterruptedException {
        Site site = variant.site();
        long tieredBefore = site.tieredRecords(variant.topic());
        long startNs = site.clock.monotonicNs();
        long records = produceFor(variant, plan.window());
        long elapsedNs = site.clock.monotonicNs() - startNs;
        long uploaded = site.tieredRecords(variant.topic()) - tieredBefore;
        double rate = Site.mibPerSecond(records, elapsedNs);
        plan.report("produce, " + (variant.isTiered() ? "tiered" : "untiered") + ": MiB/s", site.system, rate);
        if (variant.isTiered()) {
            plan.report(
                    "produce, tiered: MiB/s uploaded meanwhile", site.system, Site.mibPerSecond(uploaded, elapsedNs));
            site.awaitUploads(variant.topic());
        }
        return rate;
    }

    private static long produceFor(Variant variant, Duration duration) throws ExecutionException {
        Site site = variant.site();
        long endNs = site.clock.monotonicNs() + duration.toNanos();
        return site.produce(variant.topic(), sent -> site.clock.monotonicNs() < endNs);
    }

    void read() throws ExecutionException, InterruptedException {
        long endOffset = (long) plan.partitionMib() * Site.RECORDS_PER_MIB;
        List<Site> sites = List.of(tidemark, kafka);
        List<Site.Topic> topics = List.of(fill(tidemark, endOffset), fill(kafka, endOffset));
        for (int which = 0; which < sites.size(); which++) {
            sites.get(which).awaitEviction(topics.get(which), endOffset);
        }
        // Round 0 is the warm-up.
        for (int round = 0; round <= plan.rounds(); round++) {
            double[] rates = new double[sites.size()];
            for (int which : Plan.order(round, sites.size())) {
                try (Reader reader = new Reader(sites.get(which), topics.get(which), endOffset)) {
                    rates[which] = reader.readAll();
                    System.err.printf("tiering: %s has read 50 partitions%n", sites.get(which).system);
                }
            }
            if (round > 0) {
                plan.report("read of 50 tiered partitions: MiB/s", tidemark.system, rates[0]);
                plan.report("read of 50 tiered partitions: MiB/s", kafka.system, rates[1]);
                plan.report("read of 50 tiered partitions: to Kafka's (target 1.5)", TIDEMARK, rates[0] / rates[1]);
            }
        }
    }

    private Site.Topic fill(Site site, long endOffset) throws ExecutionException, InterruptedException {
        List<String> configs = new ArrayList<>(List.of(
                "remote.storage.enable=true", "local.retention.ms=1", "segment.bytes=" + (READ_SEGMENT_MIB << 20)));
        if (site == tidemark) {
            configs.add("remote.upload.interval.ms=2000");
        }
        Site.Topic topic = site.create("read", READ_PARTITIONS, 1, configs);
        long records = READ_PARTITIONS * (endOffset + (READ_SEGMENT_MIB + 1L) * Site.RECORDS_PER_MIB);
        site.produce(topic, sent -> sent < records);
        return topic;
    }
}
