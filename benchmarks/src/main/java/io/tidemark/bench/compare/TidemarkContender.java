package io.tidemark.bench.compare;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.bench.disk.Workspace;
import io.tidemark.bench.probe.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Tidemark, as {@code tidemark dev} starts it, but with the autopilot in its default mode, which demotes and moves nothing. */
final class TidemarkContender implements Contender {
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    /** The script makes its copy of {@code bin/tidemark-server} read these, so that they reach the brokers alone. */
    static final String JAVA_VARIABLE = "BROKER_JAVA_HOME";

    static final String FLAGS_VARIABLE = "BROKER_OPTS";

    private final String name;
    private final Path directory;
    private final ClusterPlan plan;
    private final Tool tool;
    private final ProcFs proc;
    private final int zooKeepers;
    private final ZooKeeperEnsemble ensemble;
    /** Process ids of the brokers that {@code tidemark dev} did not start, and does not know. */
    private final Map<Integer, Long> launched = new ConcurrentHashMap<>();

    private volatile String bootstrap = "";
    private volatile String kafkaBootstrap = "";
    private volatile SortedMap<Integer, Long> brokers = new TreeMap<>();
    private volatile List<Long> coordination = List.of();

    /** @param directory of the cluster, which does not exist yet */
    TidemarkContender(String name, Path directory, ClusterPlan plan, Tool tool, ProcFs proc) {
        this.name = name;
        this.directory = directory;
        this.plan = plan;
        this.zooKeepers = plan.tuning().zooKeepers();
        this.ensemble = new ZooKeeperEnsemble(directory.resolve("ensemble"), plan.distribution() + "/lib/*", proc);
        this.tool = tool;
        this.proc = proc;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                "dev",
                "start",
                "--brokers",
                Integer.toString(Workload.REPLICAS),
                "--dir",
                directory.toString(),
                "--broker-heap",
                plan.heap()));
        settings().forEach(setting -> words.addAll(List.of("--config", setting)));
        if (hasAutopilot()) {
            words.add("--autopilot=advise");
        }
        if (zooKeepers > 1) {
            ensemble.start(zooKeepers);
            words.addAll(List.of("--zookeeper", ensemble.connect()));
        }
        try {
            tool.run("dev-start", cli(words.toArray(String[]::new)), START_LIMIT);
        } catch (JobFailure first) {
            // The command waits only a minute, which is too little on a busy machine. Repeated, it waits for the same
            // processes.
            System.err.println("compare: trying again: " + first.getMessage());
            tool.run("dev-start", cli(words.toArray(String[]::new)), START_LIMIT);
        } finally {
            readCluster();
        }
        ClusterPlan.Tls tls = plan.tls();
        if (tls != null && tls.sasl()) {
            createUser(tls.certificates());
        }
    }

    private void createUser(Path certificates) throws IOException, InterruptedException {
        Path password = Files.writeString(directory.resolve("password"), Address.PASSWORD);
        tool.run(
                "user-create",
                cli(
                        "user",
                        "create",
                        Address.USER,
                        "--password-file=" + password,
                        "--bootstrap=" + bootstrap,
                        "--tls-ca=" + certificates.resolve("ca.crt"),
                        "--tls-cert=" + certificates.resolve("client.pem")),
                START_LIMIT);
    }

    /** An older distribution would refuse the option. */
    private boolean hasAutopilot() throws IOException, InterruptedException {
        tool.run("dev-help", cli("dev", "start", "--help"), START_LIMIT);
        return Files.readString(tool.output("dev-help")).contains("--autopilot");
    }

    private List<String> settings() {
        List<String> settings = new ArrayList<>(List.of("min.insync.replicas=2"));
        settings.addAll(plan.settings());
        settings.addAll(plan.tuning().settings());
        if (plan.usesSasl()) {
            settings.add("kafka.security.protocol=SASL_SSL");
        }
        ClusterPlan.Tls tls = plan.tls();
        if (tls != null) {
            Path certificates = tls.certificates();
            settings.add("tls.cert.file=" + certificates.resolve("broker-{id}.pem"));
            settings.add("tls.ca.file=" + certificates.resolve("ca.crt"));
        }
        return settings;
    }

    @Override
    public void restart(int broker) throws IOException, InterruptedException {
        try {
            tool.run(
                    "dev-restart",
                    cli("dev", "restart", Integer.toString(broker), "--dir", directory.toString()),
                    START_LIMIT);
        } finally {
            readCluster();
        }
    }

    /** As {@code tidemark dev} would, whose own startup must not be part of a measured time. */
    @Override
    public void launch(int broker, List<String> jvmFlags) throws IOException {
        List<String> command = environment(jvmFlags);
        command.addAll(List.of(
                "TIDEMARK_HEAP_OPTS=-Xms" + plan.heap() + " -Xmx" + plan.heap(),
                "TIDEMARK_LOG_DIR=" + home(broker).resolve("logs"),
                plan.distribution().resolve("bin/tidemark-server").toString(),
                "--config",
                home(broker).resolve("server.properties").toString()));
        launched.put(
                broker,
                Detached.start(command, home(broker), directory.toString()).pid());
        readCluster();
    }

    @Override
    public void killBroker(int broker) {
        new Detached(Objects.requireNonNull(brokers.get(broker)), directory.toString()).kill(proc);
    }

    @Override
    public void wipe(int broker) throws IOException {
        Path data = home(broker).resolve("data");
        Workspace.remove(data);
        Files.createFile(Files.createDirectory(data).resolve("new-log-directory"));
    }

    private Path home(int broker) {
        return directory.resolve("broker-" + broker);
    }

    @Override
    public void kill() {
        try {
            // It may have been interrupted while it started something.
            readCluster();
        } catch (IOException e) {
            System.err.println("compare: cannot read " + directory + ": " + e.getMessage());
        }
        Collection<Long> all = new ArrayList<>(brokers.values());
        all.addAll(coordination);
        all.forEach(pid -> new Detached(pid, directory.toString()).kill(proc));
        ensemble.kill();
    }

    private void readCluster() throws IOException {
        Path file = directory.resolve("cluster.json");
        if (!Files.exists(file)) {
            return;
        }
        JsonObject cluster = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
        bootstrap = cluster.get("bootstrap").getAsString();
        kafkaBootstrap = cluster.get("kafkaBootstrap").getAsString();
        coordination = zooKeepers > 1
                ? ensemble.pids()
                : List.of(cluster.get("zookeeperPid").getAsLong());
        SortedMap<Integer, Long> found = new TreeMap<>();
        for (JsonElement element : cluster.getAsJsonArray("brokers")) {
            JsonObject broker = element.getAsJsonObject();
            found.put(broker.get("id").getAsInt(), broker.get("pid").getAsLong());
        }
        found.putAll(launched);
        brokers = found;
    }

    @Override
    public Address address(boolean grpc) {
        return plan.address(grpc, grpc ? bootstrap : kafkaBootstrap);
    }

    @Override
    public List<Path> logDirectories() {
        return brokers.keySet().stream().map(id -> home(id).resolve("data")).toList();
    }

    @Override
    public SortedMap<Integer, Long> brokerPids() {
        return Collections.unmodifiableSortedMap(brokers);
    }

    /** A broker is taken for dead at once at most once a minute. */
    @Override
    public Duration betweenDeaths() {
        return Duration.ofSeconds(62);
    }

    @Override
    public Collection<Long> coordinationPids() {
        return coordination;
    }

    /** The beginning of a command. */
    private List<String> environment(List<String> moreFlags) {
        List<String> command = new ArrayList<>(List.of("env", "TIDEMARK_PROFILE=none"));
        Map<String, String> environment = new TreeMap<>(plan.tuning().environment());
        Stream.concat(plan.jvmFlags().stream(), moreFlags.stream())
                .forEach(flag -> environment.merge(FLAGS_VARIABLE, flag, (some, more) -> some + " " + more));
        environment.forEach((variable, value) -> command.add(variable + "=" + value));
        return command;
    }

    private List<String> cli(String... words) {
        List<String> command = environment(List.of());
        command.add(plan.distribution().resolve("bin/tidemark").toString());
        command.addAll(List.of(words));
        return command;
    }
}
