package io.tidemark.chaos.security;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.Attempt;
import io.tidemark.chaos.model.Attempt.Call;
import io.tidemark.chaos.model.Attempt.Result;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.Host;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.Recording;
import io.tidemark.chaos.model.RunFolder;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.AclChange;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.TlsFiles;
import io.tidemark.model.UserChange;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.runtime.SystemClock;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/**
 * Users without rights, who call every broker of a secure run from a thread of its own. No fault strikes their links, so they also reach a
 * broker that is cut off, and one that has only just opened its listeners. Used by one thread.
 */
public final class Outsiders implements AutoCloseable {
    static final int TIMEOUT_MS = 10_000;

    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration REDIAL = Duration.ofMillis(200);
    private static final Duration SET_UP_TIMEOUT = Duration.ofSeconds(90);

    /** Handshakes cost far more than calls, so connections are kept for a while. */
    private static final int ROUNDS_PER_VISIT = 10;

    private static final int REPLICAS = 3;
    private static final int BATCH_BYTES = 1 << 10;

    private final Cluster cluster;
    private final Recording recording;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed;

    /** Starts nothing yet. */
    public Outsiders(Cluster cluster, Recording recording) {
        this.cluster = cluster;
        this.recording = recording;
    }

    /**
     * Creates the users and ACLs of all accounts, and starts to call. Does nothing in plaintext.
     *
     * @throws IllegalStateException if the same calls fail with the rights too: their refusals would show nothing
     */
    public void start() {
        if (!recording.info().isSecure()) {
            return;
        }
        setUp();
        SSLSocketFactory sockets = KafkaCaller.trusting(cluster.operator().ca());
        for (Host broker : cluster.brokers()) {
            requireOwnerAdmitted(broker, sockets);
            Thread thread = new Thread(() -> keepVisiting(broker, sockets), "chaos-outsider-" + broker.id());
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler(
                    (_, e) -> recording.history().note(Recording.CLIENT_ERROR, List.of(e.toString())));
            threads.add(thread);
        }
        threads.forEach(Thread::start);
    }

    /** Stops, and records how the run's connections began. */
    @Override
    public void close() {
        closed = true;
        if (recording.info().isSecure()) {
            Pause.until(() -> threads.stream().noneMatch(Thread::isAlive), Duration.ofMillis(TIMEOUT_MS));
            RunFolder.write(
                    recording.folder().connections(),
                    cluster.testbed().network().connections());
        }
    }

    private void setUp() {
        try (Admin admin = Tidemark.admin(
                new Admin.Settings(cluster.bootstrap(ClientKind.NATIVE), SET_UP_TIMEOUT),
                cluster.operator().tls())) {
            for (Account account : Account.values()) {
                char[] password = recording.login(account).password().toCharArray();
                List<ScramCredential> credentials = Stream.of(ScramMechanism.values())
                        .map(mechanism -> ScramCredential.ofPassword(
                                mechanism, password, ScramCredential.MIN_ITERATIONS, new SystemRandomness()))
                        .toList();
                admin.alterUser(UserChange.of(UserChange.Kind.PATCH, new Principal(account.toString()), credentials))
                        .join();
            }
            admin.alterAcls(new AclChange(Rights.acls(), List.of()), Wire.Effect.APPLIED)
                    .join();
            admin.createTopic(new Wire.TopicCreation(
                            Attempt.TOPIC,
                            cluster.plan().brokers(),
                            REPLICAS,
                            new TreeMap<>(Map.of("retention.ms", "-1", "min.insync.replicas", "2"))))
                    .join();
        }
    }

    /** It also shows that the broker has the users and ACLs, before any other client needs them. */
    private void requireOwnerAdmitted(Host broker, SSLSocketFactory sockets) {
        Set<Call> left = EnumSet.allOf(Call.class);
        BooleanSupplier admitted = () -> {
            visit(
                    broker,
                    sockets,
                    Account.OWNER,
                    (call, result) -> left.removeIf(each -> each == call && result == Result.ADMITTED));
            return left.isEmpty();
        };
        if (!cluster.await(admitted, SET_UP_TIMEOUT)) {
            throw new IllegalStateException(broker + " did not serve a user who has the rights: " + left);
        }
    }

    private void keepVisiting(Host broker, SSLSocketFactory sockets) {
        for (int visits = broker.id(); !closed; visits++) {
            Account account = visits % 2 == 0 ? Account.STRANGER : Account.NEIGHBOUR;
            visit(
                    broker,
                    sockets,
                    account,
                    (call, result) ->
                            recording.attempted(new Attempt(recording.nowNanos(), broker, account, call, result)));
            Pause.rest(REDIAL);
        }
    }

    private void visit(Host broker, SSLSocketFactory sockets, Account account, BiConsumer<Call, Result> results) {
        Login login = recording.login(account);
        int partitions = cluster.plan().brokers();
        ByteBuffer batch = batch(account.isOutsider() ? Attempt.FORBIDDEN_VALUE : "written by the owner");
        try (KafkaCaller kafka = new KafkaCaller(cluster.kafka(broker), sockets);
                NativeCaller grpc =
                        new NativeCaller(cluster.client(broker), login.tls().orElseThrow())) {
            if (kafka.logIn(account, login.password()) != Result.ADMITTED) {
                return;
            }
            int strikes = -1;
            for (int round = 0; round < ROUNDS_PER_VISIT && !closed; round++) {
                results.accept(Call.KAFKA_WRITE, kafka.write(partitions, batch));
                results.accept(Call.KAFKA_READ, kafka.read(partitions));
                results.accept(Call.WRITE, grpc.write(partitions, batch));
                results.accept(Call.READ, grpc.read(partitions));
                results.accept(Call.GRANT, grpc.grant());
                if (strikes != recording.strikes()) {
                    strikes = recording.strikes();
                    tryCredentials(broker, sockets, login, results);
                }
                if (!account.isOutsider()) {
                    return;
                }
                Pause.rest(PERIOD);
            }
        } catch (IOException down) {
            // The broker is dead or paused. A run with too few refusals is inconclusive.
        }
    }

    /** An outsider leaves out its certificate, and mistypes its password. */
    private void tryCredentials(Host broker, SSLSocketFactory sockets, Login login, BiConsumer<Call, Result> results)
            throws IOException {
        boolean isOutsider = login.account().isOutsider();
        TlsFiles tls = isOutsider
                ? new TlsFiles(login.ca(), Optional.empty(), Optional.empty())
                : login.tls().orElseThrow();
        try (KafkaCaller kafka = new KafkaCaller(cluster.kafka(broker), sockets);
                NativeCaller grpc = new NativeCaller(cluster.client(broker), tls)) {
            results.accept(Call.CERTIFICATE, grpc.describe());
            results.accept(Call.PASSWORD, kafka.logIn(login.account(), isOutsider ? "mistyped" : login.password()));
        }
    }

    private static ByteBuffer batch(String value) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, BATCH_BYTES, BATCH_BYTES);
        var _ = builder.tryAppend(new SystemClock().wallMs(), null, StandardCharsets.UTF_8.encode(value), List.of());
        return builder.build(ProducerStamp.NONE);
    }
}
