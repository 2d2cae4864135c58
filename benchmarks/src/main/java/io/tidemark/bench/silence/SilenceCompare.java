package io.tidemark.bench.silence;

import io.tidemark.bench.compare.Sites;
import io.tidemark.bench.disk.Workspace;
import io.tidemark.bench.report.Figures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command. */
@Command(
        name = "silence",
        mixinStandardHelpOptions = true,
        version = "built from this repository",
        usageHelpWidth = 120,
        showDefaultValues = true,
        description = "Measures how long a silent broker stops clients, beside Kafka.")
public final class SilenceCompare implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private Sites sites = new Sites();

    @Parameters(paramLabel = "CASE", description = Case.FORM)
    private List<String> cases = List.of(
            "separate:drop:leader:9",
            "separate:drop:leader:1:defaults",
            "separate:drop:controller:2",
            "separate:stop:leader:2",
            "separate:stop:controller:1",
            "separate:hang:leader:2",
            "separate:hang:controller:1",
            "shared:drop:leader:2",
            "shared:drop:controller:2",
            "shared:drop:zookeeper:2",
            "kafka:drop:leader:2",
            "kafka:drop:controller:2");

    @Option(names = "--clients", split = ",", description = "the clients that run side by side in each round")
    private List<Rounds.Library> libraries = List.of(Rounds.Library.values());

    @Option(names = "--mode", description = "autopilot.mode")
    private String mode = "on";

    @Option(names = "--zookeeper", paramLabel = "KEY=VALUE", description = "overrides a line of the shipped zoo.cfg")
    private List<String> zooKeeperSettings = List.of();

    @Option(names = "--python", description = "an interpreter that has the module confluent_kafka")
    private String python = "/usr/bin/python3";

    @Option(
            names = "--cost",
            paramLabel = "PAIRS",
            description = "instead of cases: throughput with the mode off and on, 3 s a pair")
    private int pairs;

    /** Runs the command. */
    public static void main(String[] words) {
        // They log errors for a topic that is new, and for each close that does not wait.
        System.setProperty("org.slf4j.simpleLogger.log.org.apache.kafka", "off");
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new SilenceCompare())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(words));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (pairs < 0 || pairs == 1) {
            throw new ParameterException(spec.commandLine(), "--cost needs at least 2 pairs");
        }
        List<Case> chosen =
                pairs > 0 ? List.of() : cases.stream().map(this::parse).toList();
        if (!chosen.isEmpty() && libraries.contains(Rounds.Library.LIBRDKAFKA)) {
            System.err.print(Hosts.run(
                    List.of(python, "-c", "import confluent_kafka as c; print('librdkafka', c.libversion()[0])")));
        }
        Hosts hosts = new Hosts();
        sites.begin();
        Figures figures = new Figures();
        try {
            if (pairs > 0) {
                measureCost(hosts, figures);
            }
            for (Case.Layout layout :
                    chosen.stream().map(Case::layout).distinct().toList()) {
                measure(chosen.stream().filter(each -> each.layout() == layout).toList(), hosts, figures);
            }
        } finally {
            sites.report(figures);
        }
        return 0;
    }

    private Case parse(String text) {
        Case parsed;
        try {
            parsed = Case.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), text + ": " + e.getMessage(), e);
        }
        if (parsed.layout() == Case.Layout.KAFKA && libraries.stream().allMatch(Rounds.Library.TIDEMARK::equals)) {
            throw new ParameterException(spec.commandLine(), text + ": --clients must name one of Kafka's");
        }
        return parsed;
    }

    private void measureCost(Hosts hosts, Figures figures) throws IOException, InterruptedException {
        try (Servers servers = servers(Case.Layout.SEPARATE, hosts, "")) {
            servers.start();
            Operator.awaitBrokers();
            ModeCost.measure(pairs, figures);
        }
        Workspace.remove(directoryOf(Case.Layout.SEPARATE));
    }

    private void measure(List<Case> ofOneLayout, Hosts hosts, Figures figures)
            throws IOException, InterruptedException {
        Case.Layout layout = ofOneLayout.getFirst().layout();
        String preload = "";
        if (ofOneLayout.stream().anyMatch(each -> each.fault() == Case.Fault.HANG)) {
            preload = sites.directory().resolve("hang.so").toString();
            Hosts.run(List.of(
                    "cc", "-shared", "-fPIC", "-o", preload, unpack("hang.c").toString(), "-ldl"));
        }
        try (Servers servers = servers(layout, hosts, preload)) {
            servers.start();
            Operator.awaitBrokers();
            if (layout != Case.Layout.KAFKA) {
                try (var admin = Operator.tidemark()) {
                    Operator.setMode(admin, mode);
                }
            }
            Rounds rounds =
                    new Rounds(servers, libraries, new RdKafkaClient.Program(python, unpack("rdkafka.py")), figures);
            for (Case each : ofOneLayout) {
                rounds.run(each);
            }
        }
    }

    private Servers servers(Case.Layout layout, Hosts hosts, String preload) {
        Servers.Setup setup = new Servers.Setup(sites.distribution(), sites.kafkaJars(), preload, zooKeeperSettings);
        return new Servers(layout, hosts, setup, directoryOf(layout));
    }

    private Path directoryOf(Case.Layout layout) {
        return sites.directory().resolve(layout.name().toLowerCase(Locale.ROOT));
    }

    private Path unpack(String resource) throws IOException {
        try (InputStream content = Objects.requireNonNull(SilenceCompare.class.getResourceAsStream(resource))) {
            return Files.write(sites.directory().resolve(resource), content.readAllBytes());
        }
    }
}
