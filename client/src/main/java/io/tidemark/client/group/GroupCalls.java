package io.tidemark.client.group;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs unary calls at a group's coordinator, with retries until a deadline; so a request may be applied more than once. Confined to the
 * cluster's loop. A callback runs there exactly once and never inside the call, unless the call is cancelled or this is closed.
 * In an instance from {@link #ofTransactions}, transactional ids take the place of groups.
 */
public final class GroupCalls {
    /** Short, so that commits resume as soon as a new coordinator has loaded. */
    private static final RetryRules RETRIES = new RetryRules(Duration.ofMillis(20), Duration.ofMillis(100));
    /** Longer than a coordinator waits for a write by default. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration FIND_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration MOVE_CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration MOVE_CHECK_INTERVAL_IN_SILENCE = Duration.ofMillis(200);
    private static final int MAX_CACHED_GROUPS = 10_000;

    private final ClusterClient cluster;
    private final Kind kind;
    private final Map<String, Integer> coordinators = new HashMap<>();
    private final Set<Call<?>> open = new LinkedHashSet<>();
    private boolean closed;

    /** How a coordinator is found and named, and the error for a broker that has none. */
    private record Kind(
            Function<String, AdminRequest<?, ?, Integer>> find, String name, ErrorCode absent, String whyAbsent) {}

    public GroupCalls(ClusterClient cluster) {
        this(
                cluster,
                new Kind(
                        GroupMapper::findCoordinator,
                        "the group's coordinator",
                        ErrorCode.INVALID_REQUEST,
                        "the broker's version has no consumer groups; upgrade all brokers"));
    }

    private GroupCalls(ClusterClient cluster, Kind kind) {
        this.cluster = cluster;
        this.kind = kind;
    }

    /** Runs calls at the coordinators of transactional ids. */
    public static GroupCalls ofTransactions(ClusterClient cluster) {
        return new GroupCalls(
                cluster,
                new Kind(
                        TransactionMapper::findCoordinator,
                        "the transaction coordinator",
                        ErrorCode.FORMAT_TOO_OLD,
                        "the broker's version has no transactions; upgrade all brokers, then run"
                                + " tidemark cluster upgrade-format"));
    }

    ClusterClient cluster() {
        return cluster;
    }

    /** Sends the request to the group's coordinator. After the timeout the callback gets the last error. */
    public <T> Cancellable call(
            String group, AdminRequest<?, ?, T> request, Duration timeout, Consumer<Reply<T>> callback) {
        return call(group, request, timeout, () -> {}, callback);
    }

    /** Sends the request to the group's coordinator, and runs {@code onRepeat} each time it is resent. */
    public <T> Cancellable call(
            String group,
            AdminRequest<?, ?, T> request,
            Duration timeout,
            Runnable onRepeat,
            Consumer<Reply<T>> callback) {
        return new Call<>(group, -1, request, onRepeat, callback).start(timeout);
    }

    /** Sends the request to one broker. */
    public <T> Cancellable callBroker(
            int brokerId, AdminRequest<?, ?, T> request, Duration timeout, Consumer<Reply<T>> callback) {
        return new Call<>(null, brokerId, request, () -> {}, callback).start(timeout);
    }

    /** The broker that is cached as the group's coordinator, as it is after a successful call; otherwise -1. */
    public int coordinator(String group) {
        return coordinators.getOrDefault(group, -1);
    }

    /** Cancels all calls. Idempotent. */
    public void close() {
        closed = true;
        List.copyOf(open).forEach(Call::cancel);
    }

    /** Whether a later attempt may succeed. An unknown error that a broker reported itself would only repeat. */
    static boolean isRetriable(Reply.Failure<?> failure) {
        return failure.error().isRetriable()
                && !(failure.isVerdict() && failure.error() == ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    private final class Call<T> implements Cancellable {
        private final @Nullable String group;
        private final int brokerId;
        private final AdminRequest<?, ?, T> request;
        private final Runnable onRepeat;
        private final Consumer<Reply<T>> callback;
        private final Set<Endpoint> round = new LinkedHashSet<>();
        private Reply.Failure<T> lastFailure = new Reply.Failure<>(ErrorCode.REQUEST_TIMED_OUT, "no response", false);
        private Cancellable deadline = () -> {};
        private Cancellable timer = () -> {};
        private Cancellable moveCheck = () -> {};
        private Cancellable lookup = () -> {};
        private int failures;
        private int unsupported;
        private long step;
        private boolean maybeApplied;

        Call(
                @Nullable String group,
                int brokerId,
                AdminRequest<?, ?, T> request,
                Runnable onRepeat,
                Consumer<Reply<T>> callback) {
            this.group = group;
            this.brokerId = brokerId;
            this.request = request;
            this.onRepeat = onRepeat;
            this.callback = callback;
        }

        Cancellable start(Duration timeout) {
            if (!closed) {
                open.add(this);
                deadline = cluster.loop().schedule(timeout, this::expire);
                if (cluster.metadata().brokers().isEmpty()) {
                    cluster.refresh();
                }
                attempt();
            }
            return this;
        }

        @Override
        public void cancel() {
            open.remove(this);
            deadline.cancel();
            endStep();
        }

        private void finish(Reply<T> reply) {
            cancel();
            callback.accept(reply);
        }

        private void expire() {
            forget();
            ErrorCode error = lastFailure.error();
            finish(Reply.failed(
                    maybeApplied && error.outcome() != ErrorCode.Outcome.UNKNOWN ? ErrorCode.REQUEST_TIMED_OUT : error,
                    "timed out waiting for " + (group == null ? "broker " + brokerId : kind.name()) + ": "
                            + lastFailure.message()));
        }

        private void attempt() {
            String name = group;
            int target = name == null ? brokerId : coordinator(name);
            BrokerConnection connection = cluster.broker(target);
            if (connection != null) {
                if (maybeApplied) {
                    onRepeat.run();
                }
                maybeApplied = true;
                Consumer<Reply<T>> once = beginStep(ATTEMPT_TIMEOUT, value -> finish(Reply.of(value)));
                connection.group(request, reply -> cluster.loop().execute(() -> once.accept(reply)));
                if (name != null) {
                    watchForMove(name, target, connection);
                }
            } else if (name != null && target < 0) {
                find(name, null, beginStep(FIND_TIMEOUT, found -> {
                    if (coordinators.size() >= MAX_CACHED_GROUPS) {
                        coordinators.clear();
                    }
                    coordinators.put(name, found);
                    attempt();
                }));
            } else {
                onFailure(new Reply.Failure<>(
                        ErrorCode.BROKER_NOT_AVAILABLE, "broker " + target + " is not known to be up", false));
            }
        }

        /** A frozen or unreachable coordinator reports no error, so other brokers are asked while the response is late. */
        private void watchForMove(String name, int target, BrokerConnection coordinator) {
            Duration pause = cluster.isSilent(coordinator) ? MOVE_CHECK_INTERVAL_IN_SILENCE : MOVE_CHECK_INTERVAL;
            moveCheck = cluster.loop().schedule(pause, () -> {
                cluster.probe(coordinator);
                find(name, coordinator, reply -> {
                    Integer found = reply.orNull();
                    if (found == null || found == target) {
                        watchForMove(name, target, coordinator);
                    } else {
                        endStep();
                        coordinators.put(name, found);
                        attempt();
                    }
                });
            });
        }

        /** Responses to what was sent so far are ignored from now on. */
        private void endStep() {
            step++;
            timer.cancel();
            moveCheck.cancel();
            lookup.cancel();
        }

        /**
         * Each call rotates through the brokers itself. The cluster's rotation also advances with each refresh, and
         * could skip the same broker every time.
         */
        private void find(String name, @Nullable BrokerConnection overdue, Consumer<Reply<Integer>> then) {
            List<Endpoint> brokers = new ArrayList<>(cluster.inTurn());
            brokers.sort(Comparator.comparing(round::contains));
            BrokerConnection next = cluster.at(brokers.getFirst());
            if (next.equals(overdue) || cluster.isSilent(next)) {
                round.add(brokers.getFirst());
                Collections.rotate(brokers, -1);
            }
            if (round.contains(brokers.getFirst())) {
                round.clear();
            }
            round.add(brokers.getFirst());
            lookup = cluster.askAny(
                    brokers,
                    (broker, found) -> cluster.at(broker).group(kind.find().apply(name), found),
                    then);
        }

        /** Returns the callback for the step's response, to be called on the loop. */
        private <R> Consumer<Reply<R>> beginStep(Duration timeout, Consumer<R> onValue) {
            long sent = ++step;
            Consumer<Reply<R>> once = reply -> {
                if (sent != step) {
                    return;
                }
                endStep();
                if (reply instanceof Reply.Value<R> response) {
                    onValue.accept(response.value());
                } else if (reply instanceof Reply.Failure<R> failure) {
                    onFailure(new Reply.Failure<>(failure.error(), failure.message(), failure.isVerdict()));
                }
            };
            timer = cluster.loop()
                    .schedule(timeout, () -> once.accept(Reply.failed(ErrorCode.REQUEST_TIMED_OUT, "no response")));
            return once;
        }

        private void onFailure(Reply.Failure<T> failure) {
            lastFailure = failure;
            if (!failure.isVerdict() && failure.message().contains("UNIMPLEMENTED")) {
                lastFailure =
                        new Reply.Failure<>(kind.absent(), kind.whyAbsent() + " (" + failure.message() + ")", false);
                // During an upgrade another broker may support the call. The first attempts can run before the brokers
                // are known.
                if (++unsupported > cluster.metadata().brokers().size() + 2) {
                    finish(lastFailure);
                    return;
                }
            } else if (!isRetriable(failure)) {
                finish(failure);
                return;
            }
            if (failure.error() != ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
                    && failure.error() != ErrorCode.UNSTABLE_OFFSET_COMMIT) {
                forget();
            }
            if (!failure.isVerdict()) {
                cluster.refresh();
            }
            timer = cluster.loop().schedule(RETRIES.pause(++failures, cluster.randomness()), this::attempt);
        }

        private void forget() {
            if (group != null) {
                coordinators.remove(group);
            }
        }
    }
}
