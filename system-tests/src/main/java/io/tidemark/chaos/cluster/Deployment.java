package io.tidemark.chaos.cluster;

import io.tidemark.chaos.broker.ChaosBroker;
import io.tidemark.chaos.machine.HarnessClasses;
import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.Racks;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.network.Network;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The addresses, configuration files and command lines of a cluster's processes. */
final class Deployment {
    private final Path home;
    private final ClusterPlan plan;
    private final Testbed testbed;
    private final RunInfo run;
    private final Versions versions;
    private final Secrets secrets;
    private final Map<Host, Listeners> listeners = new HashMap<>();
    private final Map<Host, InetSocketAddress> kafkaListeners = new HashMap<>();

    /** @param auxiliary HTTP of a broker, leader election of a ZooKeeper server */
    record Listeners(InetSocketAddress client, InetSocketAddress peer, InetSocketAddress auxiliary) {}

    Deployment(Path home, ClusterPlan plan, Testbed testbed, RunInfo run) {
        this.home = home;
        this.plan = plan;
        this.testbed = testbed;
        this.run = run;
        this.versions = new Versions(plan.brokers());
        this.secrets = new Secrets(home, testbed.folder(), run.settings().containsKey(FakeTime.SETTING));
        if (plan.secure()) {
            secrets.create();
        }
        boolean kafka = run.workload().usesKafka() || MirrorPlan.isSource(run) || plan.secure();
        Network network = testbed.network();
        for (Host host : plan.processes()) {
            listeners.put(
                    host,
                    new Listeners(
                            network.listenAddress(host), network.listenAddress(host), network.listenAddress(host)));
            if (kafka && host.role() == Host.Role.BROKER) {
                kafkaListeners.put(host, network.listenAddress(host));
            }
        }
    }

    Listeners listeners(Host host) {
        return Objects.requireNonNull(listeners.get(host));
    }

    Endpoint advertised(Host broker, ClientKind client) {
        if (client == ClientKind.NATIVE) {
            return route(Host.CLIENTS, listeners(broker).client());
        }
        // A listener advertises one address, so at a source it belongs to the link, whose faults then spare the
        // workload.
        return route(
                MirrorPlan.isSource(run) ? Host.MIRROR : Host.CLIENTS,
                Objects.requireNonNull(kafkaListeners.get(broker)));
    }

    Endpoint kafka(Host broker) {
        return endpoint(Objects.requireNonNull(kafkaListeners.get(broker)));
    }

    static Endpoint endpoint(InetSocketAddress address) {
        return new Endpoint(address.getHostString(), address.getPort());
    }

    /** Writes a host's configuration, and returns what starts each of its processes. */
    Supplier<ProcessBuilder> install(Host host) {
        boolean isBroker = host.role() == Host.Role.BROKER;
        if (isBroker && plan.secure()) {
            secrets.issue(host, List.of(endpoint(listeners(host).client()), advertised(host, ClientKind.NATIVE)));
        }
        ProcessBuilder first = install(host, home);
        String beside = plan.beside();
        if (beside == null || !isBroker) {
            return () -> first;
        }
        ProcessBuilder second = install(host, Path.of(beside));
        return () -> versions.startsOnSecond(host.id()) ? second : first;
    }

    private ProcessBuilder install(Host host, Path from) {
        Path root = testbed.folder().root();
        List<String> command = new ArrayList<>(testbed.network().commandPrefix(host));
        command.add(Shell.OWN_SESSION);
        command.addAll(java(root.resolve("logs")));
        command.addAll(host.equals(Host.STORE) ? storeArguments() : serverArguments(host, from, root));
        return new ProcessBuilder(command)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        testbed.folder().output(host).toFile()));
    }

    private List<String> storeArguments() {
        Listeners own = listeners(Host.STORE);
        testbed.store().create();
        List<String> arguments = new ArrayList<>(List.of(ClusterPlan.SMALL_JVM.split(" ")));
        arguments.addAll(testbed.store()
                .gatedArguments(endpoint(own.client()), own.peer().getPort()));
        return arguments;
    }

    private List<String> serverArguments(Host host, Path from, Path root) {
        Path config = root.resolve("conf").resolve(host + ".properties");
        List<String> command = new ArrayList<>(serverOptions(host, from, root.resolve("logs")));
        command.addAll(new Distribution(from)
                .classPathOptions(HarnessClasses.location().toString()));
        if (host.role() == Host.Role.BROKER) {
            write(config, lines(brokerSettings(host)));
            command.addAll(new Distribution(from).versionOptions());
            command.addAll(plan.jvmOptions());
            command.addAll(List.of(
                    ChaosBroker.class.getName(),
                    testbed.disks().switches(host).directory().toString(),
                    "--config"));
        } else {
            write(config, lines(zooKeeperSettings(host)));
            write(testbed.folder().data(host).resolve("myid"), List.of(Integer.toString(host.id())));
            command.addAll(List.of(ClusterPlan.SMALL_JVM.split(" ")));
            command.add("org.apache.zookeeper.server.quorum.QuorumPeerMain");
        }
        command.add(config.toString());
        return command;
    }

    private static List<String> java(Path logs) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                // A killed JVM would leave its performance data in /tmp, and the native libraries that it unpacked.
                "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + logs,
                // Not ExitOnOutOfMemoryError, whose status 3 would pass for a storage failure.
                "-XX:+CrashOnOutOfMemoryError",
                "-XX:-CreateCoredumpOnCrash",
                // As in the launchers, against CVE-2026-114938.
                "-XX:-UseBASE64Intrinsics",
                "-Dfile.encoding=UTF-8");
    }

    private static List<String> serverOptions(Host host, Path from, Path logs) {
        return List.of(
                "-Dslf4j.provider=ch.qos.logback.classic.spi.LogbackServiceProvider",
                "-Dslf4j.internal.verbosity=WARN",
                "-Dlogback.configurationFile=" + from.resolve("conf/logback-server.xml"),
                "-Dtidemark.log.dir=" + logs,
                "-Dtidemark.log.name=" + host);
    }

    /** What {@code --config} may replace. */
    private Map<String, String> brokerDefaults(Host host) {
        Map<String, String> settings = new TreeMap<>();
        // What takes minutes in production must happen within one fault.
        settings.put("replica.lag.time.max.ms", "5000");
        settings.put("leader.imbalance.check.interval.ms", "20000");
        settings.put("controlled.shutdown.retry.backoff.ms", "500");
        settings.put("log.cleaner.backoff.ms", "2000");
        settings.put("log.cleaner.dedupe.buffer.size", "4194304");
        settings.put("log.segment.delete.delay.ms", "5000");
        if (plan.racks() > 0) {
            settings.put("broker.rack", new Racks(plan.racks()).of(host.id()));
        }
        if (plan.secure()) {
            settings.putAll(secrets.brokerSettings(host));
        }
        return settings;
    }

    private Map<String, String> brokerSettings(Host host) {
        Listeners own = listeners(host);
        Map<String, String> settings = brokerDefaults(host);
        settings.putAll(plan.brokerConfigs());
        settings.put("broker.id", Integer.toString(host.id()));
        settings.put("log.dirs", testbed.disks().logDirectory(host).toString());
        settings.put("listeners", "client://" + endpoint(own.client()));
        settings.put("advertised.listeners", "client://" + advertised(host, ClientKind.NATIVE));
        InetSocketAddress kafka = kafkaListeners.get(host);
        if (kafka != null) {
            String scheme = plan.secure() ? "SASL_SSL://" : "kafka://";
            settings.put("kafka.listeners", scheme + endpoint(kafka));
            settings.put("kafka.advertised.listeners", scheme + advertised(host, ClientKind.KAFKA));
        }
        if (plan.hasStore()) {
            settings.putAll(testbed.store()
                    .brokerSettings(route(host, listeners(Host.STORE).client())));
        }
        if (MirrorPlan.isMirror(run)) {
            settings.put("mirror.sources.dir", testbed.folder().sources().toString());
        }
        settings.put("security.protocol", plan.secure() ? "mtls" : "plaintext");
        settings.put("peer.listeners", "peer://" + endpoint(own.peer()));
        settings.put("http.listeners", "http://" + endpoint(own.auxiliary()));
        settings.put(
                "zookeeper.connect",
                others(
                                host,
                                Host.Role.ZOOKEEPER,
                                other -> route(host, other.client()).toString())
                        + Secrets.chroot(plan));
        settings.put(
                "peer.endpoints.override",
                others(host, Host.Role.BROKER, other -> endpoint(other.peer()) + "=" + route(host, other.peer())));
        return settings;
    }

    private Map<String, String> zooKeeperSettings(Host host) {
        Listeners own = listeners(host);
        Map<String, String> settings = new TreeMap<>();
        settings.put("dataDir", testbed.folder().data(host).toString());
        settings.put("clientPortAddress", own.client().getHostString());
        settings.put("clientPort", Integer.toString(own.client().getPort()));
        settings.put("tickTime", "500");
        settings.put("initLimit", "20");
        settings.put("syncLimit", "10");
        settings.put("maxSessionTimeout", "60000");
        settings.put("maxClientCnxns", "0");
        // In KiB. Each start begins a transaction log, of 64 MiB otherwise.
        settings.put("preAllocSize", "256");
        settings.put("admin.enableServer", "false");
        for (Host member : plan.hosts(Host.Role.ZOOKEEPER)) {
            Function<InetSocketAddress, Endpoint> dialled =
                    member.equals(host) ? Deployment::endpoint : address -> route(host, address);
            Listeners its = listeners(member);
            settings.put(
                    "server." + member.id(),
                    dialled.apply(its.peer()) + ":"
                            + dialled.apply(its.auxiliary()).port());
        }
        return settings;
    }

    private String others(Host host, Host.Role role, Function<Listeners, String> entry) {
        return plan.hosts(role).stream()
                .filter(other -> !other.equals(host))
                .map(this::listeners)
                .map(entry)
                .collect(Collectors.joining(","));
    }

    private Endpoint route(Host from, InetSocketAddress listener) {
        return endpoint(testbed.network().route(from, listener));
    }

    private static List<String> lines(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList();
    }

    private static void write(Path file, List<String> lines) {
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
