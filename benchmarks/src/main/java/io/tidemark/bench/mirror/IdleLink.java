package io.tidemark.bench.mirror;

import static io.tidemark.bench.mirror.Plan.LINK;
import static io.tidemark.bench.mirror.Plan.SOURCE;

import io.tidemark.bench.compare.Site;
import io.tidemark.cli.support.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;

/** The rows of a link with nothing to copy. Its source is Tidemark, whose metrics count the link's requests. */
record IdleLink(Plan plan, Site source, Site target) {
    static final int PARTITIONS_PER_TOPIC = 100;

    private static final int BROKERS = 3;

    /** Cores are in percent of one. */
    private record Cost(double targetCores, double sourceCores, double requestsPerSecond) {}

    void run() throws IOException, ExecutionException, InterruptedException {
        List<Site.Topic> topics = new ArrayList<>();
        List<Cost> costs = new ArrayList<>();
        for (int partitions : plan.idlePartitions()) {
            int known = topics.size();
            while (topics.size() < partitions / PARTITIONS_PER_TOPIC) {
                topics.add(source.create("idle-" + topics.size(), PARTITIONS_PER_TOPIC, 1, List.of()));
            }
            if (known == 0) {
                target.brokers.command("mirror", "create", SOURCE, "--topics", "idle-.*");
            }
            for (Site.Topic topic : topics.subList(known, topics.size())) {
                target.committedRecords(topic);
            }
            costs.add(measure(String.format(Locale.ROOT, "idle, %,d partitions: ", partitions)));
        }
        Cost small = costs.getFirst();
        Cost large = costs.getLast();
        int growth = plan.idlePartitions().get(costs.size() - 1)
                / plan.idlePartitions().getFirst();
        plan.report(
                "idle: growth of the mirror's CPU (target " + growth + " or less)",
                LINK,
                large.targetCores() / small.targetCores());
        plan.report(
                "idle: growth of the requests (target " + growth + " or less)",
                LINK,
                large.requestsPerSecond() / small.requestsPerSecond());
    }

    private Cost measure(String row) throws IOException, InterruptedException {
        // The first window lets the link and the compilers settle.
        window();
        Cost running = window();
        target.brokers.command("mirror", "pause", SOURCE);
        Pause.rest(plan.window().dividedBy(3));
        Cost paused = window();
        target.brokers.command("mirror", "resume", SOURCE);
        report(row, LINK, running);
        report(row, "paused link", paused);
        return running;
    }

    private void report(String row, String column, Cost cost) {
        plan.report(row + "% of a core, mirror", column, cost.targetCores());
        plan.report(row + "% of a core, source", column, cost.sourceCores());
        plan.report(row + "requests a second", column, cost.requestsPerSecond());
    }

    private Cost window() throws IOException {
        double requests = requests();
        Duration targetCpu = target.brokers.cpu();
        Duration sourceCpu = source.brokers.cpu();
        Pause.rest(plan.window());
        return new Cost(
                percent(target.brokers.cpu().minus(targetCpu)),
                percent(source.brokers.cpu().minus(sourceCpu)),
                (requests() - requests) / (double) plan.window().toSeconds());
    }

    private double percent(Duration cpu) {
        return 100.0 * cpu.toNanos() / (double) plan.window().toNanos();
    }

    private double requests() throws IOException {
        double sum = 0;
        for (int broker = 1; broker <= BROKERS; broker++) {
            sum += source.brokers
                    .metrics(broker)
                    .lines()
                    .filter(line -> line.startsWith("tidemark_requests_total{") && line.contains("rpc=\"Kafka"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
        return sum;
    }
}
