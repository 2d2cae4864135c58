package io.tidemark.bench.silence;

import io.tidemark.bench.report.Figures;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs rounds on a cluster that has just started: a new topic and new clients, the fault, a reboot, and a check of the log. */
final class Rounds {
    /** Tidemark judges a process by the short limit once it has responded for 10 s. */
    private static final Duration PROBATION = Duration.ofSeconds(12);

    private static final int MAX_REPEATS = 3;
    private static final Duration WARM_UP = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final Duration LIMIT_WITH_DEFAULTS = Duration.ofSeconds(100);

    private final Servers servers;
    private final List<Library> libraries;
    private final RdKafkaClient.Program rdKafka;
    private final Figures figures;
    private final Randomness randomness = new SystemRandomness();
    private long startedNs = Waiting.CLOCK.monotonicNs();
    private int count;
    private int repeats;

    /** A kind of client. */
    enum Library {
        TIDEMARK,
        JAVA,
        LIBRDKAFKA
    }

    Rounds(Servers servers, List<Library> libraries, RdKafkaClient.Program rdKafka, Figures figures) {
        this.servers = servers;
        this.libraries = libraries;
        this.rdKafka = rdKafka;
        this.figures = figures;
    }

    void run(Case kind) throws IOException, InterruptedException {
        int measured = 0;
        while (measured < kind.rounds()) {
            if (runRound(kind)) {
                measured++;
            } else if (++repeats > MAX_REPEATS) {
                throw new IllegalStateException("leaders keep changing without a fault");
            }
        }
    }

    /** Returns false if a broker was deposed before the fault. It has used up its fast demotion then, and gets a new process. */
    private boolean runRound(Case kind) throws IOException, InterruptedException {
        count++;
        String topic = "round-" + count;
        Operator.create(topic, Map.of());
        Ledger ledger = new Ledger();
        List<Integer> deposed;
        List<Integer> victims;
        try (Load load = new Load(ledger)) {
            addClients(load, kind, topic);
            warmUp(load, kind);
            deposed = Operator.deposed(topic);
            victims = deposed.isEmpty() ? List.of(measure(kind, load, ledger)) : deposed;
        }
        if (!deposed.isEmpty()) {
            figures.add(kind.layout() + " " + topic + ", repeated", "deposed without a fault", deposed.size());
        }
        for (int victim : victims) {
            servers.reboot(victim);
            Operator.awaitBrokers();
            Operator.awaitInSync(topic);
        }
        startedNs = Waiting.CLOCK.monotonicNs();
        System.err.println("  all " + ledger.verify(Operator.read(topic)) + " acknowledged records are stored once");
        Operator.delete(topic);
        return deposed.isEmpty();
    }

    private void addClients(Load load, Case kind, String topic) throws IOException {
        if (libraries.contains(Library.TIDEMARK) && kind.layout() != Case.Layout.KAFKA) {
            load.add("Tidemark", listener -> new NativeClient(topic, listener));
        }
        if (libraries.contains(Library.JAVA)) {
            load.add("Java tuned", listener -> new JavaClient(topic, JavaClient.TUNED, listener));
            if (kind.withDefaults()) {
                load.add("Java default", listener -> new JavaClient(topic, Map.of(), listener));
            }
        }
        if (libraries.contains(Library.LIBRDKAFKA)) {
            load.add("librdkafka tuned", listener -> new RdKafkaClient(rdKafka, topic, RdKafkaClient.TUNED, listener));
            if (kind.withDefaults()) {
                load.add("librdkafka default", listener -> new RdKafkaClient(rdKafka, topic, Map.of(), listener));
            }
        }
    }

    private void warmUp(Load load, Case kind) {
        Waiting.require("all clients write and read", load::flows);
        Waiting.pause(WARM_UP);
        if (kind.layout() != Case.Layout.KAFKA) {
            Waiting.pause(PROBATION.minusNanos(Waiting.CLOCK.monotonicNs() - startedNs));
        }
        // So that faults do not keep step with pings and heartbeats.
        Waiting.pause(Duration.ofMillis(randomness.nextInt(1_000)));
    }

    /** Returns the victim. */
    private int measure(Case kind, Load load, Ledger ledger) throws IOException, InterruptedException {
        int controller = Operator.controller(kind.layout());
        int zooKeeperLeader = servers.zooKeeperLeader();
        int victim = kind.choose(controller, zooKeeperLeader);
        String title = kind.title(controller, zooKeeperLeader);
        System.err.println(Instant.ofEpochMilli(Waiting.CLOCK.wallMs()) + " " + title + ", host " + victim);
        long struckNs = Waiting.CLOCK.monotonicNs();
        servers.strike(victim, kind.fault());
        ledger.mark(struckNs);
        Waiting.until(kind.withDefaults() ? LIMIT_WITH_DEFAULTS : LIMIT, load::flows);
        if (kind.fault() == Case.Fault.DROP && !Hosts.isSilent(victim, ServerSettings.KAFKA_PORT)) {
            throw new IllegalStateException("host " + victim + " still gets packets");
        }
        List<Integer> followed =
                Operator.PARTITIONS.stream().filter(each -> each != victim - 1).toList();
        for (String client : load.names()) {
            double write = ledger.pauseSeconds(client, Ledger.Event.ACKNOWLEDGED, List.of(victim - 1));
            double read = ledger.pauseSeconds(client, Ledger.Event.READ, List.of(victim - 1));
            double others = ledger.pauseSeconds(client, Ledger.Event.ACKNOWLEDGED, followed);
            figures.add(title + ": " + client, "write, s", write);
            figures.add(title + ": " + client, "read, s", read);
            figures.add(title + ": " + client, "write where it followed, s", others);
            System.err.printf(
                    Locale.ROOT,
                    "  %-18s write %.2f, read %.2f, where it followed %.2f%n",
                    client,
                    write,
                    read,
                    others);
        }
        return victim;
    }
}
