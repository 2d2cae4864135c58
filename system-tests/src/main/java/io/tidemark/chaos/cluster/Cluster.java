package io.tidemark.chaos.cluster;

import io.tidemark.chaos.broker.Switches;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.Recording;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ElectionType;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The running processes of a run and their watchdog. Thread-safe. What it asks the brokers passes no faulty link. */
public final class Cluster implements AutoCloseable {
    private static final Duration START_PATIENCE = Duration.ofMinutes(3);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final long WATCH_INTERVAL_MS = 50;

    private final ClusterPlan plan;
    private final Testbed testbed;
    private final Deployment deployment;
    private final Login operator;
    private final Map<Host, Server> servers = new HashMap<>();
    private final Map<Host, Admin> admins = new HashMap<>();
    private final Map<Host, CompletableFuture<Metadata>> redials = new ConcurrentHashMap<>();
    private final ScheduledExecutorService watchdog = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> watching;
    private final Queue<Host> spares = new ConcurrentLinkedQueue<>();
    private final List<Host> members = new CopyOnWriteArrayList<>();

    /** Configures a cluster of the distribution in {@code home}; starts no process. */
    public Cluster(Path home, ClusterPlan plan, Testbed testbed, Recording recording) {
        this.plan = plan;
        this.testbed = testbed;
        this.operator = recording.login(Account.OPERATOR);
        this.deployment = new Deployment(home, plan, testbed, recording.info());
        for (Host host : plan.processes()) {
            servers.put(host, new Server(host, deployment.install(host), testbed, recording));
        }
        for (Host broker : plan.hosts(Host.Role.BROKER)) {
            (broker.id() <= plan.brokers() ? members : spares).add(broker);
            admins.put(
                    broker, Tidemark.admin(new Admin.Settings(List.of(client(broker)), CALL_TIMEOUT), operator.tls()));
        }
        watching = watchdog.scheduleWithFixedDelay(
                () -> servers.values().forEach(Server::watch), 0, WATCH_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** Before {@link #start}: the brokers are to run under libfaketime, with the right time until a fault changes it. */
    public void preloadFakeTime() {
        for (Host broker : plan.hosts(Host.Role.BROKER)) {
            Switches switches = testbed.disks().switches(broker);
            switches.offsetMachineClock(Duration.ZERO);
            server(broker).addEnvironment(FakeTime.environment(switches.machineClockFile()));
        }
    }

    /** Starts all processes and waits for the cluster to form; throws {@link IllegalStateException} if it does not. */
    public void start() {
        List<Host> first =
                plan.processes().stream().filter(host -> !spares.contains(host)).toList();
        List<Host> later = new ArrayList<>(first);
        if (plan.beside() != null) {
            // A cluster gets the storage format of the broker that creates it, so the older version must come first.
            later.removeIf(host -> host.role() != Host.Role.BROKER || Versions.beginsOnSecond(host.id()));
            List<Host> early =
                    first.stream().filter(host -> !later.contains(host)).toList();
            early.forEach(host -> server(host).release());
            awaitFormed(early, () -> members.stream().anyMatch(this::hasClusterId));
        }
        later.forEach(host -> server(host).release());
        awaitFormed(first, this::isHealthy);
    }

    private boolean hasClusterId(Host broker) {
        return Files.exists(testbed.disks().logDirectory(broker).resolve("meta.properties"));
    }

    private void awaitFormed(List<Host> started, BooleanSupplier condition) {
        BooleanSupplier formed = () -> {
            started.forEach(this::requireRunning);
            return condition.getAsBoolean();
        };
        if (!await(formed, START_PATIENCE)) {
            throw new IllegalStateException("the cluster did not form within " + START_PATIENCE.toSeconds()
                    + " s: see the logs in " + testbed.folder().root());
        }
    }

    /** What it is made of. */
    public ClusterPlan plan() {
        return plan;
    }

    /** Its network and disks. */
    public Testbed testbed() {
        return testbed;
    }

    /** The hosts of its brokers, by id, without spare and lost ones. */
    public List<Host> brokers() {
        return List.copyOf(members);
    }

    /** The hosts of a role that a fault can strike. */
    public List<Host> hosts(Host.Role role) {
        return role == Host.Role.BROKER ? brokers() : plan.hosts(role);
    }

    /** Kills a broker for good. False, and nothing happens, if one is missing already or no spare could replace it. */
    public boolean lose(Host broker) {
        if (members.size() < plan.brokers() || spares.isEmpty()) {
            return false;
        }
        members.remove(broker);
        kill(List.of(broker));
        return true;
    }

    /** Starts the next spare broker, if one is left. */
    public Optional<Host> join() {
        Optional<Host> next = Optional.ofNullable(spares.poll());
        next.ifPresent(broker -> {
            members.add(broker);
            server(broker).release();
        });
        return next;
    }

    /** The processes of a host other than the clients'. */
    public Server server(Host host) {
        return Objects.requireNonNull(servers.get(host));
    }

    /** Where clients of that kind connect, over links that faults strike. */
    public List<Endpoint> bootstrap(ClientKind client) {
        return plan.hosts(Host.Role.BROKER).stream()
                .map(broker -> deployment.advertised(broker, client))
                .toList();
    }

    /** A broker's client listener itself. */
    public Endpoint client(Host broker) {
        return Deployment.endpoint(deployment.listeners(broker).client());
    }

    /** A broker's Kafka listener itself, in a run that has them. */
    public Endpoint kafka(Host broker) {
        return deployment.kafka(broker);
    }

    /** How its operator logs in. */
    public Login operator() {
        return operator;
    }

    /** A broker's HTTP listener. */
    public Endpoint http(Host broker) {
        return Deployment.endpoint(deployment.listeners(broker).auxiliary());
    }

    /** The cluster as the latest controller sees it, or else as another broker does; {@link Metadata#NONE} if nobody answers. */
    public Metadata view() {
        return views().stream()
                .max(Comparator.comparingInt(Metadata::controllerEpoch)
                        .thenComparing(view -> view.answeredBy() == view.controllerId()))
                .orElse(Metadata.NONE);
    }

    /** Makes an operator's call at the controller; empty if it failed or its outcome is unknown, as is usual among faults. */
    public <T> Optional<T> operate(Function<Admin, CompletableFuture<T>> call) {
        return Optional.ofNullable(admins.get(new Host(Host.Role.BROKER, view().controllerId())))
                .flatMap(admin -> answer(call.apply(admin)));
    }

    /** Whether every broker has joined the cluster, in sync or not. */
    public boolean isUp() {
        return views().size() == members.size();
    }

    /** Whether every broker has joined, all agree, and every replica is in sync. */
    public boolean isHealthy() {
        List<Metadata> views = views();
        SortedMap<Integer, ClusterHealth.Statement> statements = new TreeMap<>();
        views.forEach(view -> statements.put(view.answeredBy(), new ClusterHealth.Statement.Said(view)));
        return views.size() == members.size()
                && views.getFirst().brokers().size() == members.size()
                && ClusterHealth.of(views.getFirst().brokers(), statements).isHealthy();
    }

    /** Whether every broker has joined and every replica is in sync, whatever else is wrong. */
    public boolean isInSync() {
        return isUp()
                && view().topics().values().stream()
                        .flatMap(topic -> topic.partitions().values().stream())
                        .allMatch(state -> state.isr().containsAll(state.replicas()));
    }

    /** Whether every partition is led by its preferred replica; if not, asks the controller to elect those. */
    public boolean restorePreferredLeaders() {
        Metadata view = view();
        List<TopicPartition> displaced = view.topics().values().stream()
                .flatMap(topic -> topic.partitions().values().stream()
                        .filter(state -> state.leader() != state.replicas().getFirst())
                        .map(state -> new TopicPartition(topic.name(), state.partition())))
                .toList();
        if (!displaced.isEmpty()) {
            operate(admin -> admin.electLeaders(ElectionType.PREFERRED, displaced, Wire.Effect.APPLIED));
        }
        return displaced.isEmpty() && !view.topics().isEmpty();
    }

    /** Whether a condition came to hold within the limit; it is tested a few times a second. */
    public boolean await(BooleanSupplier condition, Duration limit) {
        return Pause.until(
                () -> {
                    if (watching.isDone()) {
                        throw new IllegalStateException("the watchdog could not record or restart a process");
                    }
                    Pause.rest(POLL_INTERVAL);
                    return condition.getAsBoolean();
                },
                limit);
    }

    /** Kills these servers at the same moment, and holds them down. */
    public void kill(List<Host> hosts) {
        hosts.stream().map(host -> server(host).kill()).toList().forEach(CompletableFuture::join);
    }

    /** Kills what still runs. */
    @Override
    public void close() {
        watchdog.shutdown();
        kill(plan.processes());
        admins.values().forEach(Admin::close);
    }

    private void requireRunning(Host host) {
        if (server(host).pid().isEmpty()) {
            throw new IllegalStateException(
                    host + " exited during startup: see " + testbed.folder().output(host));
        }
    }

    private List<Metadata> views() {
        List<CompletableFuture<Metadata>> asked = brokers().stream()
                .filter(broker -> server(broker).pid().isPresent())
                .map(this::askForView)
                .toList();
        return asked.stream()
                .flatMap(call -> answer(call).stream())
                .filter(view -> view.brokers().containsKey(view.answeredBy()))
                .toList();
    }

    /** A broker that starts slowly leaves its connection in a backoff of up to two minutes, which only a call with retries ends. */
    private CompletableFuture<Metadata> askForView(Host broker) {
        Admin admin = Objects.requireNonNull(admins.get(broker));
        return admin.describeClusterAt(client(broker)).whenComplete((view, failure) -> {
            if (failure != null) {
                redials.compute(
                        broker, (any, last) -> last == null || last.isDone() ? admin.describeLiveBrokers() : last);
            }
        });
    }

    private static <T> Optional<T> answer(CompletableFuture<T> call) {
        return call.thenApply(Optional::of)
                .exceptionally(failure -> Optional.empty())
                .join();
    }
}
