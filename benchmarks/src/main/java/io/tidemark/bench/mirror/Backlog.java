package io.tidemark.bench.mirror;

import static io.tidemark.bench.mirror.Plan.LINK;
import static io.tidemark.bench.mirror.Plan.MIRROR_MAKER;
import static io.tidemark.bench.mirror.Plan.SOURCE;

import io.tidemark.bench.compare.Site;
import io.tidemark.cli.support.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** The rows in which a link and MirrorMaker 2 copy the same topic of Kafka into the same cluster, in turn. */
final class Backlog {
    private static final int PARTITIONS = 6;
    private static final int TASKS = 3;
    private static final Duration LOOK_AGAIN = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final Plan plan;
    private final Site target;
    private final MirrorMaker mirrorMaker;
    private final Site.Topic topic;
    private final long records;

    private record Copy(double mibPerSecond, double cpuSecondsPerGib) {}

    private record Moment(long records, long timeNs, Duration cpu) {}

    /** Fills the topic. */
    Backlog(Plan plan, Site kafka, Site target, MirrorMaker mirrorMaker)
            throws ExecutionException, InterruptedException {
        this.plan = plan;
        this.target = target;
        this.mirrorMaker = mirrorMaker;
        topic = kafka.create("backlog", PARTITIONS, 1, List.of());
        records = kafka.produce(topic, sent -> sent < (long) plan.backlogMib() * Site.RECORDS_PER_MIB);
    }

    void run() throws IOException, ExecutionException, InterruptedException {
        for (int round = 0; round < plan.warmUps() + plan.rounds(); round++) {
            boolean counts = round >= plan.warmUps();
            Copy ofLink;
            Copy ofMirrorMaker;
            if (round % 2 == 0) {
                ofLink = withLink(counts);
                ofMirrorMaker = withMirrorMaker("round" + round);
            } else {
                ofMirrorMaker = withMirrorMaker("round" + round);
                ofLink = withLink(counts);
            }
            if (counts) {
                report(LINK, ofLink);
                report(MIRROR_MAKER, ofMirrorMaker);
                plan.report(
                        "backlog: rate to MirrorMaker's (target 2 or more)",
                        LINK,
                        ofLink.mibPerSecond() / ofMirrorMaker.mibPerSecond());
                plan.report(
                        "backlog: CPU to MirrorMaker's (target 0.5 or less)",
                        LINK,
                        ofLink.cpuSecondsPerGib() / ofMirrorMaker.cpuSecondsPerGib());
            }
        }
    }

    private void report(String column, Copy copy) {
        plan.report("backlog: MiB/s", column, copy.mibPerSecond());
        plan.report("backlog: receiving CPU seconds for each GiB", column, copy.cpuSecondsPerGib());
    }

    private Copy withLink(boolean counts) throws IOException, ExecutionException, InterruptedException {
        var creation =
                new FutureTask<>(() -> target.brokers.command("mirror", "create", SOURCE, "--topics", topic.name()));
        // The copy begins before the command has ended.
        new Thread(creation, "mirror-create").start();
        Copy copy = watch(topic, target.brokers::cpu);
        creation.get();
        long startNs = target.clock.monotonicNs();
        target.brokers.command("mirror", "promote", SOURCE, "--producers-stopped", "--yes");
        if (counts) {
            plan.report("promote: seconds (target under 15)", LINK, (target.clock.monotonicNs() - startNs) / 1e9);
        }
        target.brokers.command("mirror", "delete", SOURCE, "--yes");
        target.delete(topic);
        return copy;
    }

    private Copy withMirrorMaker(String alias) throws IOException, ExecutionException, InterruptedException {
        Site.Topic copied = new Site.Topic(alias + "." + topic.name(), PARTITIONS);
        mirrorMaker.start(alias, topic.name(), TASKS);
        Copy copy = watch(copied, () -> target.brokers.cpu().plus(mirrorMaker.cpu()));
        mirrorMaker.stop(alias);
        target.delete(copied);
        return copy;
    }

    /** From a tenth of the backlog to its end, which leaves out how either begins. */
    private Copy watch(Site.Topic copied, Supplier<Duration> cpu) throws ExecutionException, InterruptedException {
        Moment first = await(copied, records / 10, cpu);
        Moment last = await(copied, records, cpu);
        if (first.records() >= records || last.records() != records) {
            throw new IllegalStateException(copied.name() + " was first seen with " + first.records() + " of " + records
                    + " records, and last with " + last.records());
        }
        long count = last.records() - first.records();
        double gib = count / (1024.0 * Site.RECORDS_PER_MIB);
        return new Copy(
                Site.mibPerSecond(count, last.timeNs() - first.timeNs()),
                last.cpu().minus(first.cpu()).toNanos() / 1e9 / gib);
    }

    private Moment await(Site.Topic copied, long atLeast, Supplier<Duration> cpu)
            throws ExecutionException, InterruptedException {
        long deadlineNs = target.clock.monotonicNs() + PATIENCE.toNanos();
        while (true) {
            long now = target.committedRecords(copied);
            if (now >= atLeast) {
                return new Moment(now, target.clock.monotonicNs(), cpu.get());
            }
            if (target.clock.monotonicNs() > deadlineNs) {
                throw new IllegalStateException(copied.name() + " has only " + now + " of " + records + " records");
            }
            Pause.rest(LOOK_AGAIN);
        }
    }
}
