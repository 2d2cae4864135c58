package io.tidemark.cli.broker;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Pause;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StopObstacle;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The calls and waits of one command about brokers. Blocks; what fails is a {@link CommandFailure}. */
final class BrokerSession {
    private static final Clock CLOCK = new SystemClock();
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(10);

    private final ClusterOptions cluster;
    private final Admin admin;
    private final Output output;

    BrokerSession(ClusterOptions cluster, Admin admin, Output output) {
        this.cluster = cluster;
        this.admin = admin;
        this.output = output;
    }

    /** Holds a conversation through the bootstrap addresses. */
    static <T> T talk(ClusterOptions cluster, OutputOption output, Function<BrokerSession, T> conversation) {
        return cluster.talk(admin -> conversation.apply(new BrokerSession(cluster, admin, output.output())));
    }

    Metadata metadata() {
        return cluster.answer("cannot describe the cluster", admin.describeCluster());
    }

    /** The brokers that belong to the cluster, live or not, but for gone ones that the autopilot has emptied. */
    List<BrokerStatus> members() {
        return all().filter(broker -> broker.state() != BrokerStatus.State.REMOVED && !broker.emptied())
                .toList();
    }

    BrokerStatus broker(int brokerId) {
        return all().filter(broker -> broker.id() == brokerId)
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.FAILED, "broker " + brokerId + " has never registered", "tidemark broker list --all"));
    }

    List<StopObstacle> obstacles(List<Integer> brokerIds) {
        return cluster.answer("cannot determine whether it is safe to stop", admin.checkStop(brokerIds));
    }

    BrokerStatus alter(int brokerId, BrokerAction action, Wire.Effect effect) {
        String what = "cannot " + Output.word(action) + " broker " + brokerId;
        try {
            return admin.alterBroker(brokerId, action, effect).join();
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof TidemarkException failure)) {
                throw e;
            }
            if (failure.error() != ErrorCode.POLICY_VIOLATION) {
                throw cluster.explain(what, failure);
            }
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    what + ": " + failure.getMessage(),
                    action == BrokerAction.REMOVE
                            ? "tidemark broker decommission " + brokerId + " --wait, then stop the broker"
                            : "tidemark broker describe " + brokerId);
        }
    }

    /** Waits until a drained broker leads nothing; fails if somebody undrains it meanwhile. */
    void awaitDrained(int brokerId, Duration limit) {
        await(limit, () -> {
            BrokerStatus broker = broker(brokerId);
            if (!broker.drained()) {
                throw new CommandFailure(ExitCode.FAILED, "broker " + brokerId + " was undrained by another client");
            }
            return broker.leaders() == 0
                    ? Optional.empty()
                    : Optional.of("broker " + brokerId + " is drained and still leads " + BrokerReport.pinned(broker));
        });
    }

    /** Has the controller resign until another broker has won; answers the cluster as it is then. */
    Metadata replaceController(Metadata before, Duration limit) {
        AtomicReference<Metadata> last = new AtomicReference<>(before);
        await(limit, () -> {
            Metadata now = metadata();
            last.set(now);
            if (now.controllerEpoch() > before.controllerEpoch() && now.controllerId() != before.controllerId()) {
                return Optional.empty();
            }
            resign(now, Wire.Effect.APPLIED);
            return Optional.of("broker " + before.controllerId() + " has not yet been replaced as the controller");
        });
        return Objects.requireNonNull(last.get());
    }

    void resign(Metadata now, Wire.Effect effect) {
        var _ = cluster.answer("the controller cannot resign", admin.resignController(now.controllerEpoch(), effect));
    }

    /** Asks until nothing is missing any more; says now and then what is, and fails with that when the time is over. */
    void await(Duration limit, Supplier<Optional<String>> missing) {
        long startNs = CLOCK.monotonicNs();
        long reportedNs = startNs;
        for (Optional<String> what = missing.get(); what.isPresent(); what = missing.get()) {
            long nowNs = CLOCK.monotonicNs();
            if (nowNs - startNs >= limit.toNanos()) {
                throw new CommandFailure(
                        ExitCode.TIMED_OUT,
                        "after " + limit.toSeconds() + " s, " + what.get(),
                        "tidemark cluster health");
            }
            if (nowNs - reportedNs >= BETWEEN_REPORTS.toNanos()) {
                output.progress("waiting: " + what.get());
                reportedNs = nowNs;
            }
            Pause.rest(POLL);
        }
    }

    private Stream<BrokerStatus> all() {
        return cluster.answer("cannot describe the brokers", admin.describeBrokers()).stream();
    }
}
